/** An uncaught error in a node ends the run, although the algorithm would tolerate that node's crash. */
import { writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { freePort } from '../../support/network/ports.ts';
import {
  ProcessWorkspace,
  readResult,
  running,
  until,
  type Command,
} from '../../support/processes/lab-process.ts';

const THREE = {
  experiment: 'agreement',
  nodes: { count: 3, inputs: [0, 0.5, 1] },
  agreement: { model: 'async-crash', rule: 'select', f: 1, epsilon: 0.01, stop: 'rounds' },
  network: { delayMs: 5 },
};

const RESTART = {
  faults: { schedule: [{ fault: 'restart', nodes: ['n2'], atRound: 1, forMs: 20 }] },
};

const BUG = 'throw new TypeError("planted")';

describe('an uncaught error in a node', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  function preloading(code: string): { env: Record<string, string> } {
    writeFileSync(bench.path('planted.cjs'), code);
    return { env: { NODE_OPTIONS: `--require ${bench.path('planted.cjs')}` } };
  }

  /** Runs the statement in n2's process, in the step in which it records this event. */
  const plantedIn = (kind: string, statement: string) =>
    preloading(`
      const { stringify } = JSON;
      const isNode = !/run\\.js|master\\.js/.test(process.argv[1]);
      JSON.stringify = (value, ...rest) => {
        if (isNode && value?.node === 'n2' && value.kind === '${kind}' && value.round !== 0) { ${statement} }
        return stringify(value, ...rest);
      };`);

  const run = (options: object, fields: object = {}, ...args: string[]): Command =>
    bench.lab(
      'run',
      [bench.experiment('three.yaml', { ...THREE, ...fields }), '--out', 'out', '--quiet', ...args],
      options,
    );

  async function expectInternalError(command: Command): Promise<void> {
    expect(await command.end(), command.transcript()).to.include({ code: 70 });
    expectMentions(command.stderr, 'n2', 'TypeError', 'planted');
    expect(readResult(bench.path('out')).verdict).to.equal('unknown');
    await until('all processes have ended', () => running(command).length === 0);
  }

  for (const [what, kind, statement] of [
    ['an exception in a round', 'round', BUG],
    ['an unhandled rejection', 'round', 'Promise.reject(new TypeError("planted"))'],
    ['an exception after every node has decided', 'counts', BUG],
  ] as const) {
    it(`is an internal error if it's ${what}`, () =>
      expectInternalError(run(plantedIn(kind, statement))));
  }

  it('is an internal error on another host', () => {
    const nodes = { ...THREE.nodes, hosts: ['alpha'] };
    return expectInternalError(run(plantedIn('round', BUG), { nodes }, '--launch', 'env A={host}'));
  });

  it('is an internal error while a restarted node recovers its state', () => {
    const options = preloading(`
      const fs = require('node:fs');
      const { readFileSync } = fs;
      fs.readFileSync = (path, options) => {
        if (options?.flag === 'a+') ${BUG};
        return readFileSync(path, options);
      };`);
    return expectInternalError(run(options, RESTART));
  });

  it('is an internal error for both the master and a node that were started by hand', async () => {
    const master = { ip: '127.0.0.1', port: await freePort() };
    const file = bench.experiment('three.yaml', { ...THREE, master });
    const options = plantedIn('round', BUG);
    const nodes = ['n1', 'n2', 'n3'].map((id) => bench.lab('node', [file, '--id', id], options));
    await expectInternalError(bench.lab('master', [file, '--out', 'out', '--quiet']));
    const ends = await Promise.all(nodes.map((node) => node.end()));
    expect(ends.map(({ code }) => code)).to.deep.equal([0, 70, 0]);
    expectMentions(nodes[1]!.stderr, 'planted');
  });

  it("makes the run unknown if it's a full disk", async () => {
    const full = 'throw Object.assign(new Error("ENOSPC: no space left"), { code: "ENOSPC" })';
    const command = run(plantedIn('round', full));
    expect(await command.end(), command.transcript()).to.include({ code: 2 });
    expectMentions(readResult(bench.path('out')).cause, 'n2', 'ENOSPC', 'disk space');
  });

  for (const [what, statement] of [
    ['is killed', 'process.kill(process.pid, "SIGKILL")'],
    ['exceeds its heap', 'process.kill(process.pid, "SIGABRT")'],
    ["can't allocate a buffer", 'new ArrayBuffer(2 ** 52)'],
  ] as const) {
    longIf(what !== 'is killed')(
      `isn't reported for a node that ${what}, which counts as a crash`,
      async () => {
        const command = run(plantedIn('round', statement));
        expect(await command.end(), command.transcript()).to.include({ code: 0 });
        const { nodes } = readResult(bench.path('out'));
        expect(nodes.map(({ fate }) => fate)).to.deep.equal(['correct', 'crashed', 'correct']);
      },
    );
  }
});
