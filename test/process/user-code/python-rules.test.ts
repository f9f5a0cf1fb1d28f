/** Rules and attackers in Python. */
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { long } from '../../support/effort.ts';
import {
  checkIn,
  decisionsIn,
  pointRulesIn,
  TRIMMED,
} from '../../support/experiments/point-rules.ts';
import { projectIn } from '../../support/processes/project.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { useShortUserCodeTimeouts } from '../../support/sim-patience.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();
const { saved, json, searched } = pointRulesIn(folder);
const hasNumPy = spawnSync('python3', ['-c', 'import numpy']).status === 0;

const TRIM = 'def rule(points, f):\n    return np.sort(points, axis=0)[f:-f].mean(axis=0)';

function python(
  code: string,
  { rule = {}, files = {}, ...more }: Record<string, object | string> = {},
) {
  const all = { 'mine.py': `import numpy as np\n${code}\n`, ...Object(files) };
  return saved(TRIMMED, { rule: { file: './mine.py', ...Object(rule) }, files: all, ...more });
}

const attacked = (name: string, code: string) => ({
  files: { [name]: code },
  faults: { liars: { nodes: 2, strategy: { file: `./${name}` } } },
});

const middle = (type: string) =>
  onNumbers(`def rule(values): return ${type}(np.float32(values[0] + values[-1]) / 2)`, {
    factor: '1/2',
  });

const onNumbers = (code: string, rule = {}) =>
  projectIn(
    folder(),
    {
      experiment: 'agreement',
      nodes: { inputs: [0.1, 0.1, 0.1, 0.1] },
      agreement: {
        model: 'async-crash',
        f: 1,
        stop: { after: 2 },
        rule: { file: 'mine.py', ...rule },
      },
    },
    { 'mine.py': `import numpy as np\n${code}\n` },
  );

(hasNumPy ? describe : describe.skip)('a rule in Python', () => {
  const LIE = attacked(
    'lie.py',
    "def attacker(heard, to):\n    return None if to == 'n1' else -heard.max(axis=0)",
  );

  it('decides as the same code in JavaScript does', async () => {
    const lie =
      "export default ({ heard, to }) => to === 'n1' ? null : heard[0].map((_, k) => -Math.max(...heard.map((p) => p[k])));";
    const expected = decisionsIn(await json('run', saved(TRIMMED, attacked('lie.mjs', lie))));
    expect(decisionsIn(await json('run', python(TRIM, LIE)))).to.deep.equal(expected);
  });

  long('decides over TCP as in the simulator', async () => {
    const file = python(TRIM, LIE);
    expect(decisionsIn(await json('run', file, '--engine', 'tcp'))).to.deep.equal(
      decisionsIn(await json('run', file)),
    );
  });

  long('has the same worst cases as in JavaScript', async () => {
    const { worst, worstCases } = await searched(python(TRIM), 1);
    expect(worst.factor).to.be.closeTo((await searched(saved(TRIMMED), 1)).worst.factor, 0.02);
    expect(worstCases[0].value).to.be.closeTo(2 / 3, 1e-6);
  });

  const COUNTING =
    'import helper\ndef rule(points, node):\n    helper.seen.append(node)\n    return [len(helper.seen), len(set(helper.seen)), 0]';
  const files = { 'helper.py': 'seen = []', 'node.py': 'SECRET = 1' };

  it('has its own modules on each node, and in each of two overlapping runs', async () => {
    const file = python(COUNTING, { files });
    for (const result of await Promise.all([run(file), run(file)]))
      expect(decisionsIn(Object(result))).to.deep.equal(Array.from({ length: 7 }, () => [3, 1, 0]));
  });

  it('is stored with what it imports and nothing else, and the copy can run', async () => {
    const { out } = await json('run', python(COUNTING, { files }));
    expect(readFileSync(join(out, 'rule.js'), 'utf8'))
      .to.include('seen = []')
      .and.not.include('SECRET');
    expect(decisionsIn(await json('run', join(out, 'config.yaml')))[0]).to.deep.equal([3, 1, 0]);
  });

  it("isn't started to open a stored run", async () => {
    const marker = join(folder(), 'loads');
    const project = onNumbers(
      `open(${JSON.stringify(marker)}, 'a').write('x')\nrule = lambda values: values.mean()`,
    );
    await project.run('--out', 'out');
    const before = readFileSync(marker, 'utf8');
    const { stdout } = await project.command('report', 'out', '--check');
    expect([/^PASS/m.test(stdout), readFileSync(marker, 'utf8')]).to.deep.equal([true, before]);
  });

  it('can be a class, and the output says which arguments it gets', async () => {
    const code =
      'class rule:\n    def __init__(self, n, nb_byz=0): self.n = n\n    def __call__(self, points, round): return [self.n, round, 0]';
    const { stdout } = await call('run', [python(code), '--out', join(folder(), 'out')]);
    expect(stdout).to.include(
      'The rule in mine.py gets the points, n, and round. It keeps its own nb_byz=0.',
    );
    expect(decisionsIn(await json('run', python(code)))[0]).to.deep.equal([7, 2, 0]);
  });

  it('draws random numbers that follow the seed', async () => {
    const file = python(
      'import random\ndef rule(points): return [random.random(), np.random.rand(), np.random.default_rng().random()]',
    );
    const drawn = async (seed: string) =>
      decisionsIn(await json('run', file, '--seed', seed)).flat();
    const first = await drawn('1');
    expect(await drawn('1')).to.deep.equal(first);
    expect(new Set([...first, ...(await drawn('2'))]).size).to.equal(42);
  });

  it('prints to the log', async () => {
    const file = python(
      "import os\ndef rule(points):\n    print('hello'); os.write(1, b'{')\n    return points[0]",
    );
    const { out, verdict } = await json('run', file);
    expect([
      verdict,
      readFileSync(join(out, 'trace.jsonl'), 'utf8').includes('"hello"'),
    ]).to.deep.equal(['pass', true]);
  });

  for (const [body, message] of [
    ['return points[9]', 'mine.py:3: IndexError'],
    ['pass', 'but returned None'],
    ['return points', 'with the shape (7, 3)'],
    ['return points[0] * np.nan', 'returned NaN at index 0'],
    ['import ctypes; ctypes.string_at(0)', 'mine.py:3: Python exited: Fatal Python error'],
  ] as const)
    it(`fails with "${message}"`, async () => {
      const result = await json('run', python(`def rule(points):\n    ${body}`));
      expect(checkIn(result, 'integrity'))
        .to.include({ verdict: 'fail' })
        .and.have.property('detail')
        .that.includes(message);
    });

  for (const [code, message] of [
    ['def mine(points): pass', 'Expected def rule('],
    ['def rule(points, byz): pass', 'no argument "byz"'],
    ['def rule(:', 'mine.py:2: SyntaxError'],
    ['import absent', 'mine.py:2: ModuleNotFoundError'],
  ] as const)
    it(`is refused with "${message}"`, async () => {
      expect((await call('run', [python(code), '--out', join(folder(), 'out')])).stderr).to.include(
        message,
      );
    });

  it('can import a package beside it', async () => {
    const file = python('from lib.rules import first as rule');
    mkdirSync(join(file, '../lib'));
    writeFileSync(
      join(file, '../lib/rules.py'),
      'from .util import pick\nfirst = lambda points: pick(points)',
    );
    writeFileSync(join(file, '../lib/util.py'), 'pick = lambda points: points[0]');
    expect((await json('run', file)).verdict).to.equal('pass');
  });

  it('gets the allowance of 32-bit floats, on points and on numbers', async () => {
    const inputs = Array.from({ length: 7 }, () => [0.1, 0.7]);
    const file = python('def rule(points): return points.astype(np.float32).mean(axis=0)', {
      vectors: { validity: 'box', inputs },
    });
    expect((await json('run', file)).verdict).to.equal('pass');
    expect([
      (await middle('np.float32').run()).verdict,
      (await middle('float').run()).verdict,
    ]).to.deep.equal(['pass', 'fail']);
  });

  it("can't be model checked", async () => {
    const { stderr } = await onNumbers('def rule(values): return values[0]').command(
      'explore',
      'a.yaml',
    );
    expect(stderr).to.include("A rule in Python can't be model checked");
  });

  for (const name of ['mine.py', 'mine.mjs'])
    it(`has a starter, ${name}, that passes`, async () => {
      const { command, json: result } = projectIn(folder(), {});
      await command('init', '--rule', name);
      expect((await result('run', 'mine.yaml', '--engine', 'sim', '--seed', '1')).verdict).to.equal(
        'pass',
      );
    });

  describe('that hangs', () => {
    useShortUserCodeTimeouts();

    it('fails with its line, even if it catches errors', async () => {
      const code =
        'def rule(points):\n    while True:\n        try: sum(range(10 ** 12))\n        except BaseException: pass';
      expect(checkIn(await json('run', python(code)), 'integrity').detail).to.match(
        /mine\.py:4: .*of CPU time/,
      );
    });

    long('gets no verdict if it only waits', async () => {
      const file = python('import time\ndef rule(points): time.sleep(1e6)');
      const { code, stdout, stderr } = await call('run', [file, '--out', join(folder(), 'out')]);
      expect([code === 0, stdout.includes('FAIL')]).to.deep.equal([false, false]);
      expect(stdout + stderr).to.include('mine.py:3');
    });
  });
});
