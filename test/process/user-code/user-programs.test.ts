/** Bugs and unusual constructs in user code must produce a verdict with a source line, and leave nothing running. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { settingMismatch, settingsForMaster } from '../../../pkg/lab/control/settings.ts';
import { longIf } from '../../support/effort.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { command } from '../../support/processes/command.ts';
import { protocolRunner, checkVerdictText } from '../../support/experiments/own-protocol.ts';
import { REPO_ROOT, read } from '../../support/repository.ts';
import { useShortUserCodeTimeouts } from '../../support/sim-patience.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const files = { 'murmuration.py': read('examples/protocol/murmuration.py') };
const python = (start: string, message = 'self.decide(message)') =>
  `#!\nimport math, statistics\nfrom murmuration import Node, run\nclass Mine(Node):\n    def start(self, saved=None): ${start}\n    def message(self, message, sender): ${message}\nrun(Mine)\n`;

const lab = (cwd: string, ...args: string[]) => command('murmuration', args, undefined, cwd);

describe('a Python program', () => {
  const runProtocol = protocolRunner();
  const simulate = (code: string) => runProtocol(code, { files, nodes: { count: 2 } });

  it("sends a copy of each message, so later mutations don't affect it, and preserves numeric keys", async () => {
    const result = await simulate(
      python('m = {7: 1}; self.broadcast(m); m[7] = 2', 'assert message == {7: 1}; self.decide()'),
    );
    expect(result.verdict, checkVerdictText(result, 'no-errors')).to.equal('pass');
  });

  it("can store values that JSON can't represent in its attributes", async () => {
    const start =
      'self.state = {(1, 2): math.inf, 3: 2**70, 4: self}; self.message_ = object(); self.broadcast(1)';
    expect((await simulate(python(start))).verdict).to.equal('pass');
  });

  for (const [what, start, said] of [
    [
      "an integer that's too large to send exactly",
      'self.broadcast({"a": [2**63 + 1]})',
      'effects[0].message.a[0] is 9223372036854775809',
    ],
    ['a second decision', 'self.decide(1); self.decide(2)', 'has already decided'],
    ['an error in a library', 'statistics.mean([])', 'mine.py:5'],
  ] as const) {
    it(`fails on ${what}`, async () => {
      expect(checkVerdictText(await simulate(python(start)), 'no-errors'))
        .to.match(/^fail/)
        .and.to.include(said);
    });
  }
});

describe('user code', () => {
  const folder = temporaryFolders();

  function experimentWith(code: string, protocol = 'file: ./mine.mjs'): string {
    const cwd = folder();
    writeFileSync(join(cwd, 'mine.mjs'), code);
    writeFileSync(
      join(cwd, 'x.yaml'),
      `experiment: protocol\nengine: sim\nnodes: {count: 1}\nprotocol: {${protocol}}`,
    );
    return cwd;
  }

  describe('with an infinite loop', () => {
    useShortUserCodeTimeouts();

    for (const [where, name, code] of [
      ['after await', 'run', 'export default { async start() { await 0;\nfor (;;) {} } };'],
      ['at the top of its file', 'run', '\nfor (;;) {}\nexport default { start() {} };'],
      ['in the model checker', 'explore', 'export default { start() {\nfor (;;) {} } };'],
    ] as const) {
      longIf(where === 'after await')(`is interrupted ${where}`, async () => {
        const { stdout, stderr } = await call('murmuration', [name, 'x.yaml'], {
          cwd: experimentWith(code),
        });
        expect(stdout + stderr)
          .to.include('infinite loop')
          .and.to.include('mine.mjs:');
      });
    }
  });

  it('can have a cycle in its state, but fails if it decides on a sparse array', async () => {
    const code =
      'export default { start(node) { node.state.me = node.state; node.decide({ list: new Array(2) }); } };';
    const { code: exit, stdout } = await lab(experimentWith(code), 'run', '--config', 'x.yaml');
    expect([exit, stdout.includes('decision.list[0] is undefined')]).to.deep.equal([1, true]);
  });

  it("can't write escape sequences to the terminal", async () => {
    const code = String.raw`export default { start(node) { node.log('\x1b]0;title\x07'); node.decide(1); }, checks: { 'red \x1b[31m': () => '\x1b[2J' } };`;
    const { stdout } = await lab(experimentWith(code), 'run', '--config', 'x.yaml');
    expect(stdout)
      .to.include(String.raw`red \u001b[31m`)
      .and.not.to.include('\u001b');
  });

  it('can\'t access the "process" global during "report --check"', async () => {
    const check =
      "({ ids }) => `reached ${typeof ids.constructor.constructor('return process')()}`";
    const cwd = experimentWith(
      `export default { start: (node) => node.decide(1), checks: { own: ${check} } };`,
    );
    await lab(cwd, 'run', '--config', 'x.yaml', '--out', 'run');
    expect((await lab(cwd, 'report', 'run', '--check')).stdout).to.include(
      'Code generation from strings disallowed',
    );
  });

  it('exits when the command that started it is killed', async () => {
    const server = createServer().listen(0, '127.0.0.1');
    await once(server, 'listening');
    const program = `import net from 'node:net'; net.connect(${Object(server.address()).port}, '127.0.0.1');`;
    const cwd = experimentWith(program, 'program: [node, ./mine.mjs], twice: false');
    const run = spawn(process.execPath, [join(REPO_ROOT, 'cmd/run.js'), '--config', 'x.yaml'], {
      cwd,
      stdio: 'ignore',
    });
    const socket: Socket = (await once(server, 'connection'))[0];
    run.kill('SIGKILL');
    await once(socket.resume(), 'close');
    server.close();
    expect(socket.destroyed).to.equal(true);
  });
});

describe('a setting passed to a manually started node', () => {
  it("must match the master's value unless it only affects that node", () => {
    const own = { nodes: { inputs: [21.5, 0] }, master: { ip: 'alpha' } };
    const settings = settingsForMaster(own, ['nodes.inputs[0]=21.5', 'master.ip=alpha']);
    expect(settingMismatch('n1', settings, { nodes: { inputs: [21.5, 7] } })).to.equal(undefined);
    expect(settingMismatch('n1', settings, { nodes: { inputs: [0, 0] } })).to.include(
      'nodes.inputs.0 set to 21.5',
    );
  });
});
