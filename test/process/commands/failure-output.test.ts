import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { longIf } from '../../support/effort.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { rowsInTerminal } from '../../support/processes/terminal.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();

function studentFolder(protocol: object = { program: ['python3', './init.py'] }): string {
  const cwd = folder();
  cpSync(join(REPO_ROOT, 'test/fixtures/students'), cwd, { recursive: true });
  cpSync(join(REPO_ROOT, 'examples/protocol/murmuration.py'), join(cwd, 'murmuration.py'));
  const experiment = { experiment: 'protocol', engine: 'sim', protocol, nodes: { count: 3 } };
  writeFileSync(join(cwd, 'mine.yaml'), JSON.stringify(experiment));
  return cwd;
}

async function outputOf(cwd: string, ...args: string[]): Promise<string> {
  const { stdout, stderr } = await call('murmuration', [...args, '--seed', '1'], { cwd });
  return stdout + stderr;
}

describe('a failure in a terminal', () => {
  for (const [command, cause] of [
    ['sim early.yaml', /n2 gets \{"round":2.*\n +no visible state change/],
    ['run waits-for-all.yaml --engine sim', /n4 crashes[^]*\n {2}n5 +1 +0\.52/],
    ['run waits-for-all.yaml', /n4 crashes[^]*\n {2}n5 +1 +0\.52/],
    ['run mine.yaml', /throws an error at init\.py:28/],
    ['sim mine.yaml', /throws an error at init\.py:28/],
  ] as const)
    longIf(command.endsWith('mine.yaml'))(
      `fits in 45 rows, and its verdict on one screen: ${command}`,
      async () => {
        const rows = await rowsInTerminal([...command.split(' '), '--seed', '1'], studentFolder());
        const rowsFrom = (start: string) =>
          rows.slice(rows.findIndex((row) => row.startsWith(start)));
        const progressRows = 3;
        expect(rowsFrom('What led to').length, rows.join('\n')).to.be.within(10, 45 - progressRows);
        expect(rowsFrom('FAIL').length).to.be.within(5, 23);
        expect(rows.join('\n')).to.match(cause);
      },
    );

  for (const [name, ...causes] of [
    ['meet', /n2 handles the timer cron\s+state\.known\.n1:[^→]*→ removed/],
    ['swim', /n2 handles the timer gossip\s+state\.members\.n3:.*→ removed/],
    ['offsets', /n3 handles the timer timeout n1/, /n3 handles the timer timeout n2/],
    ['forget', /n1 is down, and misses request 0/],
  ] as const)
    it(`shows the cause instead of the heartbeats in ${name}`, async () => {
      const file = join(REPO_ROOT, `test/fixtures/slow-failures/${name}.yaml`);
      const rows = await rowsInTerminal(['run', file], folder());
      for (const cause of causes) expect(rows.join('\n')).to.match(cause);
    });
});

describe("a student's mistake", () => {
  it('in Python is printed once, without its consequences or our own frames', async () => {
    const output = await outputOf(studentFolder(), 'run', 'mine.yaml');
    expect(output.match(/takes 1 positional argument/g)).to.have.length(1);
    expect(output).to.include('super().__init__(event) first');
    expect(output).not.to.match(/murmuration\.py|Traceback|termination|agreement {2}/);
  });

  it('in JavaScript is printed once, with the calls that led to it', async () => {
    const cwd = studentFolder({ file: './mine.mjs' });
    const code =
      'function helper(x) {\n  return x.y.z;\n}\nexport default { start: (node) => helper(node.state) };';
    writeFileSync(join(cwd, 'mine.mjs'), code);
    const output = await outputOf(cwd, 'run', 'mine.yaml');
    expect(output.match(/Cannot read prop/g)).to.have.length(1);
    expect(output).to.match(/at mine\.mjs:2:\d+ in helper\s+called from mine\.mjs:4/);
    expect(await outputOf(cwd, 'run', 'mine.yaml', '--details')).to.include('termination');
  });

  for (const [protocol, message] of [
    [{ file: './init.py' }, 'protocol.program: [python3, ./init.py]'],
    [{ program: ['python3', './no_run.py'] }, 'never called run()'],
    [{ program: ['python3', './on_message.py'] }, 'Did you mean "message"?'],
  ] as const)
    it(`is named: ${message}`, async () => {
      const output = await outputOf(studentFolder(protocol), 'run', 'mine.yaml');
      expect(output).to.include(message).and.not.include('forMs');
    });

  it("isn't blamed on reordering or on the cluster's size", async () => {
    const output = await outputOf(studentFolder(), 'sim', 'early.yaml');
    expect(output)
      .to.include('from 5 nodes to 2')
      .and.not.match(/ordered|"needs"/);
  });

  it("isn't hidden by a fixed duration if a program never decides", async () => {
    const cwd = studentFolder({ program: ['python3', './idle.py'] });
    const code =
      'from murmuration import Node, run\nclass Idle(Node):\n  def start(self, saved=None): pass\nrun(Idle)';
    writeFileSync(join(cwd, 'idle.py'), code);
    expect(await outputOf(cwd, 'run', 'mine.yaml'))
      .to.include('Deadlock')
      .and.not.include('forMs');
  });
});
