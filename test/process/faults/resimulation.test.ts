/** The simulations that accompany a TCP run. A scheduled crash triggers one without any lag. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { type ExperimentInput, run } from '../../../pkg/lab/index.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { withoutSideEffects } from '../../../pkg/lab/resimulate/side-effects.ts';
import { pythonInterpreterOf } from '../../../pkg/user-code/programs/python-command.ts';
import { UNTIL_SETTLED } from '../../support/experiments/protocol-files.ts';
import { pythonProject } from '../../support/experiments/python-project.ts';
import { long, longIf } from '../../support/effort.ts';
import { ProcessWorkspace, readResult } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const CRASH = {
  ...UNTIL_SETTLED,
  'protocol.f': 1,
  'faults.schedule': [{ fault: 'crash', nodes: ['n2'], atMs: 100 }],
};

describe("a program's side effects over TCP", () => {
  const folder = temporaryFolders();
  const cases: Record<string, (script: string) => object> = {
    Python: () => ({}),
    'Python that ignores its environment': (script) => ({
      'protocol.program': ['python3', '-E', script],
    }),
    'a wrapper': (script) => ({ 'protocol.program': ['sh', '-c', `exec python3 ${script}`] }),
    'random faults': () => ({ 'faults.random': { partitions: 1, forMs: 100 } }),
    'the simulation turned off': () => ({ 'protocol.resimulate': false }),
  };
  async function appendedWith(settings: (script: string) => object) {
    const here = folder();
    const experiment = pythonProject(here, {
      start: 'print("x", file=open(f"{HERE}/{self.id}", "a"), end="", flush=True)',
    });
    const { checks } = await run(experiment, {
      set: { ...CRASH, ...settings(join(here, 'mine.py')) },
    });
    return [
      readFileSync(join(here, 'n1'), 'utf8'),
      checks.find(({ name }) => name === 'timing')!.detail,
    ];
  }

  for (const [name, settings] of Object.entries(cases))
    longIf(name === 'random faults' || name.includes('ignores'))(
      `happen once with ${name}, and the result names the setting`,
      async () => {
        const [text, detail] = await appendedWith(settings);
        expect(text).to.equal('x');
        expect(detail).to.include('protocol.resimulate');
      },
    );

  it('are repeated if the user allows that', async () => {
    expect((await appendedWith(() => ({ 'protocol.resimulate': true })))[0]).to.equal('xx');
  });

  it('are blocked in a program that outlasts its simulation', async () => {
    const here = folder();
    const experiment = pythonProject(here, { top: 'open(f"{HERE}/out", "w")' });
    const plan = planRun(configOf(experiment, { folder: here }), 1);
    const guarded = await withoutSideEffects(plan, async ({ config }) => config);
    const [command, ...args] = Object(guarded).value.protocol.program;
    expect(spawnSync(command, args).status).to.equal(1);
    expect(existsSync(join(here, 'out'))).to.equal(false);
  });

  for (const [top, isSkipped] of [
    ['import platform; tuple(platform.uname())', false],
    ['import atexit; atexit.register(lambda: open(f"{HERE}/out", "a"))', false],
    ['import subprocess; subprocess.run(["uname", "-a"], capture_output=True)', true],
  ] as const)
    it(`${isSkipped ? 'stop' : "don't stop"} the simulation after: ${top}`, async () => {
      const { checks } = await run(pythonProject(folder(), { top }), { set: CRASH });
      expect(JSON.stringify(checks).includes('protocol.resimulate')).to.equal(isSkipped);
    });

  it("don't include reading a file", async () => {
    const here = folder();
    const experiment = pythonProject(here, {
      start: 'open("package.json").read()',
      check: 'assert False',
    });
    const { checks } = await run(experiment, {
      set: { ...CRASH, 'protocol.program': [join(here, 'mine.py')] },
    });
    expect(checks.find(({ name }) => name === 'own')).to.include({ verdict: 'fail', simSeed: 1 });
  });

  it('are watched only if the command starts nothing but Python', () => {
    for (const [command, interpreter] of Object.entries({
      '.venv/bin/python3.12 -u -X dev a.py -I': '.venv/bin/python3.12 -u -X dev',
      'env A=1 python -um a': 'env A=1 python -u',
      'uv run a.py': 'uv run',
      'docker run image python a.py': undefined,
      'sh wrapper.sh a.py': undefined,
    }))
      expect(pythonInterpreterOf(command.split(' '))?.join(' ')).to.equal(interpreter);
  });
});

describe('a failure over TCP', () => {
  const bench = new ProcessWorkspace();
  after(() => bench.clear());

  /** The simulator starts a node within 1 ms, whereas lag makes these nodes start later. */
  async function runRequiringStartBy(ms: number) {
    const [file, out] = [bench.path(`${ms}.mjs`), `by-${ms}`];
    writeFileSync(
      file,
      `export default { start: (node) => node.emit('up'), checks: { early: ({ facts }) => facts.every(({ at }) => at < ${ms}) } };`,
    );
    const experiment = {
      experiment: 'protocol',
      seed: 1,
      nodes: { count: 2 },
      protocol: { file, settleMs: 100, f: 1 },
      faults: { schedule: CRASH['faults.schedule'] },
    };
    const env = {
      ...process.env,
      NODE_OPTIONS: `--require ${join(REPO_ROOT, 'test/fixtures/lag/busy.cjs')}`,
      LAG_MS: '60',
    };
    const command = bench.lab('run', [bench.experiment(`${ms}.yaml`, experiment), '--out', out], {
      env,
    });
    await command.end();
    return {
      out,
      command,
      check: readResult(bench.path(out)).checks.find(({ name }) => name === 'early')!,
    };
  }

  it('stands if another seed fails too, which can be replayed and rechecked', async () => {
    const { out, command, check } = await runRequiringStartBy(0.99);
    expect(check.simSeed).to.be.above(1);
    const [replay] = /\S+ --engine sim --seed \d+$/m.exec(command.stdout)!;
    expect((await bench.lab('run', replay.split(' ')).end()).code).to.equal(1);
    expect((await bench.lab('murmuration', ['report', out, '--check']).end()).code).to.equal(1);
  });

  long("doesn't stand if only lag can cause it", async () => {
    expect((await runRequiringStartBy(1.01)).check.verdict).to.equal('unknown');
  });

  it("isn't excused by clock error on one machine, however slowly the nodes start", async () => {
    const fixtures = join(REPO_ROOT, 'test/fixtures/lag');
    const env = { ...process.env, NODE_OPTIONS: `--require ${join(fixtures, 'slow-start.cjs')}` };
    await bench.lab('run', [join(fixtures, 'stale.yaml'), '--out', 'stale'], { env }).end();
    const records = readFileSync(bench.path('stale/trace.jsonl'), 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    const timeOf = (node: string, kind: string) =>
      records.find((each) => each.node === node && each.kind === kind).at;
    const { offsets } = records.find(({ kind }) => kind === 'clocks');
    expect(offsets.n1.errorMs + offsets.n2.errorMs).to.be.below(0.2);
    // On a busy machine, the read can overtake the write.
    if (timeOf('n2', 'request') > timeOf('n1', 'answer') + 0.2)
      expect(readResult(bench.path('stale')).verdict).to.equal('fail');
  });
});

const detector = (detectMs: number, schedule: readonly object[]) =>
  ({
    experiment: 'gossip',
    seed: 1,
    nodes: { count: 3 },
    membership: { detectMs, hideDeaths: true },
    forMs: 2500,
    faults: { schedule },
  }) as ExperimentInput;

describe('a deadline that a built-in protocol misses over TCP', () => {
  it('fails if the simulator misses it too', async () => {
    const { checks } = await run(detector(500, [{ fault: 'crash', nodes: ['n2'], atMs: 500 }]));
    expect(checks.find(({ name }) => name === 'detection')).to.include({
      verdict: 'fail',
      simSeed: 1,
    });
  });
});
