/** The worst case that Murmuration finds for a rule must be as bad as the theory says that it can be. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ALGORITHMS } from '../../../pkg/algorithms/agreement/models/registry.ts';
import { configOf } from '../../../pkg/config/load.ts';
import { worstProgress } from '../../../pkg/experiment/search/worst-progress.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { failedCheckOf } from '../../support/experiments/search.ts';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();

async function experimentUnderAttack(agreement: object, count: number) {
  const experiment = {
    experiment: 'agreement',
    engine: 'sim',
    nodes: { count },
    agreement,
    faults: { worstCase: true },
  };
  const { reader, judgement } = await simRunner(true)(
    configOf(experiment, { folder: '.', overrides: {} }),
    1,
  );
  return { metrics: reader.metrics(), verdict: judgement.verdict };
}

/** These models have no bound on a single round, or one that only a lucky message order attains. */
const NOT_TIGHT = new Set(['sync-graph', 'sync-fca', 'async-binary', 'async-delphi']);

describe("a built-in rule's worst case", () => {
  for (const { model, rules } of Object.values(ALGORITHMS))
    for (const rule of NOT_TIGHT.has(model) ? [] : rules.filter((name) => name !== 'median'))
      it(`attains the proven factor of ${rule} in ${model}`, async () => {
        for (const f of quickOrLong([1, 2], [1, 2, 3]))
          for (const more of quickOrLong([f === 1 ? 4 : 1], [1, 2, 3, 4, 7])) {
            const n = Math.max(2, ALGORITHMS[model].nodesPerFault('master')) * f + more;
            const { metrics, verdict } = await experimentUnderAttack({ model, rule, f }, n);
            expect(verdict).to.equal('pass');
            // With c = 3 and r = 1 in the formula in exact-fractions.yaml, the bound needs two nodes that each hear a
            // crashing node that the other misses. Broadcasts go out in ID order, so only 1/q is within reach.
            const isOutOfReach =
              model === 'sync-crash' && rule === 'select' && f === 3 && n % 3 === 2;
            expect(metrics['worstFactor'], `n = ${n}, f = ${f}`).to.be.closeTo(
              isOutOfReach ? 1 / Math.ceil((n - f) / f) : Number(metrics['provenFactor']),
              // Survivors that start within epsilon of each other would be told to stop.
              model === 'sync-crash' ? 0.001 : 1e-9,
            );
          }
      });

  for (const model of ['sync-byzantine', 'async-byzantine', 'async-witness'] as const)
    longIf(model === 'async-witness')(
      `attains the proven factor in ${model} on too many nodes to try every split`,
      async () => {
        for (const rule of ALGORITHMS[model].rules.filter((name) => name !== 'median')) {
          const { metrics } = await experimentUnderAttack({ model, rule, f: 1 }, 26);
          expect(metrics['worstFactor'], rule).to.be.closeTo(Number(metrics['provenFactor']), 1e-9);
        }
      },
    );

  it('is found in sync-gradecast if only one honest node needs the high input', async () => {
    const { metrics } = await experimentUnderAttack(
      { model: 'sync-gradecast', rule: 'mean', f: 1 },
      5,
    );
    expect(metrics['worstFactor']).to.be.closeTo(1 / 3, 1e-9);
  });
});

/** Saves an experiment with a custom rule, and returns its path. */
function withRule(code: string, agreement: object, more: object = {}, rule: object = {}): string {
  const here = folder();
  writeFileSync(join(here, 'rule.mjs'), `export default ${code};`);
  const experiment = {
    experiment: 'agreement',
    engine: 'sim',
    seed: 1,
    nodes: { count: 7 },
    agreement: {
      model: 'sync-byzantine',
      f: 2,
      rule: { file: './rule.mjs', ...rule },
      ...agreement,
    },
    faults: { liars: { nodes: 'f' } },
    ...more,
  };
  writeFileSync(join(here, 'x.yaml'), JSON.stringify(experiment));
  return join(here, 'x.yaml');
}

async function json(command: 'sim' | 'run', file: string, ...args: string[]) {
  const out = join(folder(), 'out');
  const { stdout } = await call(command, [file, '--json', '--out', out, ...args]);
  return { out, ...JSON.parse(stdout) };
}

const searched = (file: string, runs = 40) => json('sim', file, '--runs', `${runs}`, '--jobs', '1');

const MIDPOINT = '(values) => (values[0] + values.at(-1)) / 2';

describe("a custom rule's worst case", () => {
  it('is reported by a search, and reached again in either engine', async () => {
    const { worst, out } = await searched(withRule(MIDPOINT, {}), 5);
    expect(worst.factor).to.be.closeTo(1 / 2, 1e-9);
    for (const engine of quickOrLong(['sim'], ['sim', 'tcp'])) {
      const { checks } = await json('run', join(out, 'worst.yaml'), '--engine', engine);
      expectMentions(JSON.stringify(checks), 'contraction factor of 0.5');
    }
  });

  for (const [model, faults] of [
    ['sync-byzantine', {}],
    ['sync-byzantine', { liars: { nodes: 1, strategy: 'silent' } }],
    ['sync-crash', {}],
    ['sync-omission', {}],
    ['async-crash', {}],
    ['async-witness', {}],
  ] as const) {
    const claiming = (factor: string) => withRule(MIDPOINT, { model }, { faults }, { factor });
    const where = `in ${model} with ${JSON.stringify(faults)}`;

    it(`refutes a wrong claim ${where}`, async () => {
      expect(await failedCheckOf(claiming('49/100'), 20)).to.equal('contraction');
    });

    longIf(model !== 'sync-crash')(
      `shrinks it to a run that shows it, and passes the right claim ${where}`,
      async () => {
        const { out } = await searched(claiming('49/100'));
        const { checks } = await json('run', join(out, 'shrunk.yaml'));
        expect(checks.find(({ name }: { name: string }) => name === 'contraction').detail).to.match(
          /From round \d+ to/,
        );
        expect((await searched(claiming('1/2'), 20)).verdict).to.equal('pass');
      },
    );
  }

  it('refutes a claim that only distinct inputs break, at the size that it was made for', async () => {
    const distinct =
      '(values) => [...new Set(values)].reduce((sum, x) => sum + x) / new Set(values).size';
    const more = { nodes: { count: 6 }, faults: {} };
    const { failure, out } = await searched(
      withRule(distinct, { model: 'sync-crash' }, more, { factor: 0.4 }),
    );
    expect(failure).to.include({ check: 'contraction' });
    expectMentions(readFileSync(join(out, 'shrunk.yaml'), 'utf8'), 'count: 6', 'f: 2');
  });

  for (const [n, f] of [
    [10, 1],
    [16, 2],
  ] as const)
    it(`refutes a rule that's only wrong on spread-out inputs, with ${n} nodes`, async () => {
      const quartiles = `(values, { heard }) => {
        const [low, high] = [1, 3].map((i) => heard[Math.floor((i * heard.length) / 4)]);
        const kept = heard.filter((x) => x >= low - 1.5 * (high - low) && x <= high + 1.5 * (high - low));
        return kept.reduce((a, b) => a + b) / kept.length;
      }`;
      const file = withRule(quartiles, { f }, { nodes: { count: n } });
      expect(await failedCheckOf(file, 10)).to.equal('validity');
    });

  it('is reported in sync-omission if the file only has crashes', async () => {
    const faults = { crash: { probability: 0.05 } };
    const { worst } = await searched(withRule(MIDPOINT, { model: 'sync-omission' }, { faults }), 5);
    expect(worst.factor).to.be.closeTo(1 / 2, 1e-9);
  });

  it('fails with a shrunk case if the rule has no value for the ends of the input range', async () => {
    const weighted =
      '(values) => values.reduce((sum, x) => sum + x * x, 0) / values.reduce((sum, x) => sum + x, 0)';
    const { failure, out } = await searched(withRule(weighted, {}));
    expectMentions(failure.sentence, 'NaN');
    expect((await json('run', join(out, 'shrunk.yaml'))).verdict).to.equal('fail');
  });
});

const large = (code: string, count: number): string =>
  withRule(code, { f: 1 }, { nodes: { count }, faults: { worstCase: true } });

const attacksOn = async (count: number): Promise<number> => {
  const shown: string[] = [];
  worstProgress.line = { show: (text) => shown.push(text), clear: () => shown.push('') };
  const file = join(large(MIDPOINT, count), '../rule.mjs');
  await experimentUnderAttack({ model: 'sync-byzantine', f: 1, rule: { file } }, count).finally(
    () => delete worstProgress.line,
  );
  expect(shown.at(-1)).to.equal('');
  const [nodes, tried = 0, most = 0] = shown.findLast(Boolean)!.match(/\d+/g)!.map(Number);
  expect(nodes).to.equal(count);
  expect(tried).to.be.within(0.9 * most, most);
  return tried;
};

describe('a worst case on many nodes', () => {
  it('shows its progress, and tries a number of attacks that grows only linearly', async () => {
    expect(await attacksOn(quickOrLong(28, 40))).to.be.below(1.5 * (await attacksOn(10)));
  });

  for (const [own, highs] of [
    [0, 3],
    [1, 23],
  ])
    it(`refutes a rule that only fails if a node with ${own} hears ${highs} high values`, async () => {
      const code = `(values, { own, heard, round }) =>
        round === 0 && own === ${own} && heard.filter((x) => x === 1).length === ${highs} && new Set(heard).size === 2
          ? NaN : (values[0] + values.at(-1)) / 2`;
      expect((await json('run', large(code, 26))).verdict).to.equal('fail');
    });
});

describe('a sweep of worst cases', () => {
  it('gives each rule its own attack, next to its proven bounds', async () => {
    const sweep = { repeat: 1, 'agreement.rule': [{ file: './rule.mjs' }, 'midpoint', 'select'] };
    const file = withRule(
      MIDPOINT,
      {},
      { nodes: { count: 16 }, faults: { worstCase: true }, sweep },
    );
    const { cells, out } = await json('run', file, '--jobs', '1');
    const means = (name: string) =>
      cells.map((cell: Record<string, { mean: number }>) => cell[name]?.mean ?? null);
    expect(means('rounds')).to.deep.equal([10, 10, 4]);
    expect(means('provenRounds')).to.deep.equal([null, 10, 4]);
    expect(means('worstFactor')[2]).to.be.closeTo(1 / 6, 1e-9);
    expectMentions(readFileSync(join(out, 'sweep.csv'), 'utf8'), 'worstFactor');
  });

  it('can be repeated from its folder, after its swept data files are gone', async () => {
    const sweep = { repeat: 2, 'nodes.inputs': ['four.csv', 'seven.csv'] };
    const file = withRule(MIDPOINT, { f: 'max' }, { seed: undefined, nodes: undefined, sweep });
    const data = { 'four.csv': '1\n2\n4\n8\n', 'seven.csv': '1\n2\n3\n5\n8\n13\n21\n' };
    for (const [name, text] of Object.entries(data)) writeFileSync(join(file, '..', name), text);
    const { out } = await json('run', file, '--jobs', '1');
    for (const name of Object.keys(data)) rmSync(join(file, '..', name));
    const again = await json('run', join(out, 'repeat.yaml'), '--jobs', '1');
    const [before, after] = [out, again.out].map((path) =>
      readFileSync(join(path, 'runs.csv'), 'utf8'),
    );
    expectMentions(before!, 'four.csv', 'seven.csv');
    expect(after).to.equal(before);
  });

  it("can be repeated from its folder, after the user's code is gone", async () => {
    const sweep = {
      repeat: 2,
      'nodes.count': [4, 7],
      'agreement.rule': ['mean', { file: './rule.mjs' }],
    };
    const file = withRule(MIDPOINT, { f: 'max' }, { seed: undefined, sweep });
    const { out } = await json('run', file, '--jobs', '1');
    rmSync(join(file, '../rule.mjs'));
    const again = await json('run', join(out, 'repeat.yaml'), '--jobs', '1');
    const [before, after] = [out, again.out].map((path) =>
      readFileSync(join(path, 'runs.csv'), 'utf8'),
    );
    expect(after!.replaceAll('code-1-rule.js', 'rule.mjs')).to.equal(before);
  });

  it('rejects an attack that it would have to ignore', async () => {
    const faults = { worstCase: true, liars: { nodes: 1, strategy: 'silent' } };
    const { code, stderr } = await call('run', [withRule(MIDPOINT, {}, { faults })]);
    expect(code).to.equal(65);
    expectMentions(stderr, 'faults.worstCase', 'faults.liars.strategy');
  });
});

describe('a rule and its mirror image', () => {
  for (const { model, rules } of Object.values(ALGORITHMS))
    if (rules.length > 1 && model !== 'sync-fca')
      it(`have the same worst factor in ${model}`, async () => {
        const factors = [];
        for (const weights of ['2 * v[0] + v.at(-1)', 'v[0] + 2 * v.at(-1)']) {
          const file = join(folder(), 'rule.mjs');
          writeFileSync(
            file,
            `export default (v) => Math.min(v.at(-1), Math.max(v[0], (${weights}) / 3));`,
          );
          const n = Math.max(2, ALGORITHMS[model].nodesPerFault('master')) * 2 + 1;
          const { metrics } = await experimentUnderAttack({ model, f: 2, rule: { file } }, n);
          factors.push(Number(metrics['worstFactor']));
        }
        expect(factors[0]).to.be.above(0.5).and.closeTo(factors[1]!, 1e-3);
      });
});
