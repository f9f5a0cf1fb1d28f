/** Version mismatches between the master and its nodes, and malformed control messages. */
import { once } from 'node:events';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { MASTER, millis, nodeId, type NodeId } from '../../../pkg/core/ids.ts';
import { runName } from '../../../pkg/runtime/secret.ts';
import { writeServiceMessage } from '../../../pkg/services/message.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions, textMentions } from '../../support/facts.ts';
import { ProcessWorkspace, readResult, type Command } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { TestNode, closeNodes } from '../../support/network/test-node.ts';
import { PROGRESS } from '../../support/texts.ts';
import { freePort } from '../../support/network/ports.ts';
import { FRAME } from '../../../pkg/net/frames.ts';
import { HEADER_BYTES, writeHeader } from '../../../pkg/wire/frame.ts';

const SECRET = 'known to the whole run';

const TWO = {
  experiment: 'agreement',
  nodes: { count: 2, inputs: [0, 1] },
  agreement: { model: 'async-crash', rule: 'mean', f: 0, stop: 'rounds' },
};

const OWN = readFileSync(join(REPO_ROOT, 'dist/lib/version.txt'), 'utf8').trim();
const OTHER = '0.0.9+000000000000';

/** Installs another version as soon as the first node starts. */
const UPGRADE = `
const program = process.argv[1] ?? '';
if (program.endsWith('node.cjs')) {
  const file = require('node:path').join(program, '..', 'version.txt');
  const { renameSync, writeFileSync } = require('node:fs');
  // Replace the file atomically, because other processes may be reading it.
  writeFileSync(file + process.pid, '${OTHER}');
  renameSync(file + process.pid, file);
}`;

/** Malformed payloads that no real master or node sends. */
const NO_OBJECTS: readonly unknown[] = [7, '{"epochMs":', '[]'];
const WRONG_FIELDS: readonly unknown[] = [
  '{}',
  '{"from":"n1","ip":[],"port":"x","missing":3,"epochMs":{},"id":1,"address":[],"faults":[{}]}',
];

/** A line of a stack trace that Node prints. */
const STACK = /^ {4}at /m;

/** Returns the error message that a node prints before it exits, on the line that starts with its ID. */
function lastWords({ stderr }: Command, id: string): string {
  const line = stderr.split('\n').find((text) => text.startsWith(`${id}: `));
  if (line === undefined) throw new Error(`${id} said nothing\n${stderr}`);
  return line;
}

let calls = 0;

/** Sends a control RPC. */
function say(from: TestNode, to: NodeId, method: string, text: unknown): void {
  calls += 1;
  const service = to === MASTER ? 'master' : 'experiment';
  const call = { kind: 'call', id: calls, epoch: 1, service, method, args: [text] } as const;
  from.transport.send(to, writeServiceMessage({ ...call, silent: true }), millis(0));
}

describe('the version check between master and nodes', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
    writeFileSync(bench.path('secret'), SECRET);
  });
  afterEach(async () => {
    await closeNodes();
    bench.clear();
  });

  /** Creates a second installation that reports the given version. */
  function installed(version: string): string {
    const top = bench.path('other');
    for (const name of ['cmd', 'dist/lib', 'package.json']) {
      cpSync(join(REPO_ROOT, name), join(top, name), { recursive: true });
    }
    writeFileSync(join(top, 'dist/lib/version.txt'), `${version}\n`);
    return top;
  }

  function start(what: 'master' | 'node', port: number, args: string[], top = REPO_ROOT): Command {
    const file = bench.experiment('two.yaml', { ...TWO, master: { ip: '127.0.0.1', port } });
    return bench.lab(what, ['--config', file, '--secret-file', 'secret', ...args], { top });
  }

  for (const mode of ['auth', 'off']) {
    longIf(mode === 'off')(
      `rejects a mismatched node and reports both versions on both sides (security.mode=${mode})`,
      async () => {
        const port = await freePort();
        const options = ['--set', `security.mode=${mode}`];
        const master = start('master', port, ['--out', 'out', ...options]);
        const other = start('node', port, ['--id', 'n2', ...options], installed(OTHER));

        expect(await other.end(), other.transcript()).to.deep.equal({ code: 2, signal: null });
        expectMentions(lastWords(other, 'n2'), OTHER, OWN);
        expect(await master.end(), master.transcript()).to.deep.equal({ code: 2, signal: null });
        const { verdict, cause } = readResult(bench.path('out'));
        expect(verdict).to.equal('unknown');
        expectMentions(cause, 'n2', OTHER, OWN);
        expect(master.stdout).to.include(cause);
      },
    );
  }

  it("names a node whose handshake is another release's, and stops if it has the secret", async () => {
    const port = await freePort();
    const master = start('master', port, ['--out', 'out']);
    await master.said(PROGRESS.listening);
    for (const [from, run] of [
      ['n1', 'another run'],
      ['n2', runName(SECRET)],
    ]) {
      const hello = Buffer.from(JSON.stringify({ magic: 'murmuration', version: 2, run, from }));
      const header = Buffer.alloc(HEADER_BYTES);
      writeHeader(header, 0, { type: FRAME.hello, payloadBytes: hello.length });
      const socket = connect(port, '127.0.0.1').resume();
      socket.write(Buffer.concat([header, hello]));
      await once(socket, 'close');
    }

    expect(await master.end(), master.transcript()).to.deep.equal({ code: 2, signal: null });
    expectMentions(readResult(bench.path('out')).cause, 'n2', 'releases');
    expect(master.stdout).to.include("n1 can't join");
  });

  it('accepts a node from a separate installation of the same version', async () => {
    const port = await freePort();
    const master = start('master', port, ['--out', 'out']);
    const nodes = ['n1', 'n2'].map((id, i) =>
      start('node', port, ['--id', id], i === 0 ? REPO_ROOT : installed(OWN)),
    );
    for (const each of [master, ...nodes]) {
      expect(await each.end(), each.transcript()).to.deep.equal({ code: 0, signal: null });
    }
  });

  it('aborts a run if another version is installed after it starts', async () => {
    writeFileSync(bench.path('upgrade.cjs'), UPGRADE);
    const file = bench.experiment('two.yaml', TWO);
    const run = bench.lab('run', ['--config', file, '--out', 'out'], {
      top: installed(OWN),
      env: { NODE_OPTIONS: `--require ${bench.path('upgrade.cjs')}` },
    });

    expect(await run.end(), run.transcript()).to.deep.equal({ code: 2, signal: null });
    const { cause } = readResult(bench.path('out'));
    expect(cause).to.match(/^n[12]\b/);
    expectMentions(cause, OTHER, OWN);
  });

  for (const [setup, isOther] of [
    ['{}', true],
    [JSON.stringify({ version: OWN }), false],
  ] as const) {
    it(`makes a node ignore malformed messages, but exit on the incomplete setup message ${setup}`, async () => {
      const run = runName(SECRET);
      const master = (await TestNode.open('master', { run, secret: SECRET })).bind();
      const n1 = nodeId('n1');
      master.mesh.addPeer({ id: n1, dial: false });
      const node = start('node', master.mesh.address.port, ['--id', 'n1']);
      await master.until(() => master.received.length > 0, 'a word of the node');
      for (const method of ['go', 'command', 'gone', 'back', 'links', 'burn', 'drain', 'fin']) {
        for (const text of [...NO_OBJECTS, ...WRONG_FIELDS]) say(master, n1, method, text);
      }
      for (const text of [...NO_OBJECTS, setup]) say(master, n1, 'setup', text);

      expect(await node.end(), node.transcript()).to.deep.equal({ code: 2, signal: null });
      // The message should mention the version only when a mismatch is the cause.
      expect(textMentions(lastWords(node, 'n1'), OWN)).to.equal(isOther);
      expect(node.stderr).to.not.match(STACK);
    });
  }

  it('makes the master ignore malformed messages, but exit when a node joins without a version', async () => {
    const port = await freePort();
    const master = start('master', port, ['--out', 'out']);
    await master.said(PROGRESS.listening);
    const n1 = (await TestNode.open('n1', { run: runName(SECRET), secret: SECRET })).bind();
    n1.mesh.addPeer({ id: MASTER, dial: true, ip: '127.0.0.1', port });
    await n1.untilEvent('up master');
    for (const method of ['join', 'ready', 'drained']) {
      for (const text of [...NO_OBJECTS, ...WRONG_FIELDS]) say(n1, MASTER, method, text);
    }
    say(n1, MASTER, 'join', JSON.stringify({ from: 'n1', ...n1.mesh.address }));

    expect(await master.end(), master.transcript()).to.deep.equal({ code: 2, signal: null });
    expectMentions(readResult(bench.path('out')).cause, 'n1', OWN);
    expect(master.stderr).to.not.match(STACK);
  });
});
