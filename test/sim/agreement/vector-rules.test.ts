/** Custom rules on points: how they run, what a search finds, and what a sweep measures. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { worstProgress } from '../../../pkg/experiment/search/worst-progress.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { expandSweep } from '../../../pkg/lab/sweep/expand.ts';
import { failedCheckOf } from '../../support/experiments/search.ts';
import { long, longIf, quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import {
  checkIn,
  cube,
  decisionsIn,
  MEAN,
  perCoordinate,
  pointRulesIn,
  shrunkIn,
  TRIMMED,
} from '../../support/experiments/point-rules.ts';

const folder = temporaryFolders();
const { saved, json, swept, searched } = pointRulesIn(folder);

const example = (name: string): string => join(REPO_ROOT, 'examples/robust', `${name}.mjs`);

describe('a custom rule on points', () => {
  it('gives the decisions that we computed by hand, with inputs from a table', async () => {
    const files = {
      'p.csv': 'x,y\n0,10\n1,30\n5,20\n2,2\n',
      'lie.mjs': "export default ({ to }) => (to === 'n1' ? [-9, 99] : [9, -99]);",
    };
    const vectors = { f: 1, inputs: 'p.csv', stop: { after: 1 } };
    const faults = { liars: { nodes: 1, strategy: { file: './lie.mjs' } } };
    const result = await json('run', saved(TRIMMED, { nodes: undefined, files, vectors, faults }));
    expect(decisionsIn(result)).to.deep.equal([[0.5, 25], [3, 15], [3, 15], null]);
  });

  long(
    'gives the same decisions over TCP, under an attacker that sees every honest point',
    async () => {
      const strategy = { file: example('little-is-enough'), symmetric: true, settings: { z: 1.5 } };
      const file = saved('0', {
        rule: { file: example('mixing') },
        vectors: { f: 1, inputs: { normal: { dimension: 300, mean: 0, deviation: 1 } } },
        nodes: { count: 4 },
        network: { roundMs: 60_000 },
        faults: { liars: { nodes: 1, strategy } },
      });
      const [simulated, real] = [
        await json('run', file),
        await json('run', file, '--engine', 'tcp'),
      ];
      expect([simulated.verdict, real.verdict]).to.deep.equal(['pass', 'pass']);
      expect(decisionsIn(real)).to.deep.equal(decisionsIn(simulated));
    },
  );

  it("gets only its neighbors' points on a changing graph, while an attacker gets all", async () => {
    const files = { 'lie.mjs': 'export default ({ heard }) => [heard.length, 0];' };
    const rule =
      '(points, { from, round, own }) => round === 0 ? [points.length, points[from.indexOf("n7")]?.[0] ?? -1] : [own[0] * 10 + points.length, own[1]]';
    const vectors = {
      f: 1,
      inputs: cube(2),
      topology: { sequence: ['ring', 'star'] },
      stop: { after: 2 },
    };
    const faults = { liars: { nodes: 1, strategy: { file: './lie.mjs' } } };
    const [hub, second] = decisionsIn(await json('run', saved(rule, { files, vectors, faults })));
    expect([hub, second]).to.deep.equal([
      [37, 6],
      [32, -1],
    ]);
  });

  for (const [name, rule] of Object.entries({
    custom: { file: './rule.mjs' },
    'built-in': 'coordinate-wise',
  }))
    longIf(name !== 'custom')(
      `reaches agreement despite loss and restarts, if it's ${name}`,
      async () => {
        const vectors = { model: 'async-crash', rule, stop: undefined, validity: 'box' };
        const more = {
          network: { loss: 0.2, delayMs: { min: 1, max: 20 } },
          faults: { random: { restarts: 1 } },
        };
        const { verdict, exercised } = await searched(
          saved(MEAN, { vectors, ...more }),
          quickOrLong(5, 40),
        );
        expect(verdict).to.equal('pass');
        expect(exercised.faults).to.include.keys('restart', 'loss');
      },
    );

  it("fails termination if it's stuck, but not if it's only slow", async () => {
    const slow = `(points, context) => (${MEAN})(points, context).map((x, k) => 0.001 * x + 0.999 * context.own[k])`;
    for (const [code, verdict] of [
      ['(points) => points[0]', 'fail'],
      [slow, 'unknown'],
      [MEAN, 'pass'],
    ] as const)
      expect(
        checkIn(await json('run', saved(code, { vectors: { stop: undefined } })), 'termination')
          .verdict,
      ).to.equal(verdict);
  });

  for (const [mistake, code, ...facts] of [
    ['a short point', '(points) => points[0].slice(1)', 'array of 3', 'an array of 2'],
    ['a number', '() => 1', 'returned 1'],
    ['NaN', '(points) => points[0].with(2, NaN)', 'NaN at index 2'],
    ['a field that does not exist', '(points, { byzantine }) => points[0]', 'no field "byzantine"'],
    [
      'an overflow',
      '(points) => points[0].map((_, k) => Math.sqrt(points.reduce((s, p) => s + p[k] ** 2, 0)))',
      'overflowed',
    ],
  ] as const)
    it(`fails integrity with an explanation after ${mistake}`, async () => {
      const faults = { liars: { nodes: 2, strategy: 'malformed' } };
      const { verdict, detail } = checkIn(await json('run', saved(code, { faults })), 'integrity');
      expect(verdict).to.equal('fail');
      expectMentions(detail, 'rule.mjs', ...facts);
    });

  it('can return a typed array and modify its arguments', async () => {
    const untidy = `(points, context) => { const next = Float64Array.from((${TRIMMED})(points, context)); for (const p of points) p.fill(NaN); return next; }`;
    const [tidy, other] = [await json('run', saved(TRIMMED)), await json('run', saved(untidy))];
    expect(decisionsIn(other)).to.deep.equal(decisionsIn(tidy));
  });
});

describe("a search of a rule's worst cases on points", () => {
  it('reports each one, and saves runs that reach them', async () => {
    const file = saved(TRIMMED);
    const { verdict, worst, worstCases, out } = await searched(file);
    expect(verdict).to.equal('pass');
    expect(worst.factor).to.be.within(0.8, 0.85);
    expect(
      worstCases.map(({ goal, value }: { goal: string; value: number }) => [
        goal,
        value.toFixed(4),
      ]),
    ).to.deep.equal([
      ['kappa', '0.6667'],
      ['box', '0.0000'],
      ['hull', '1.0000'],
      ['nan', '1.0000'],
      ['infinity', '0.0000'],
    ]);
    for (const engine of quickOrLong(['sim'], ['sim', 'tcp'])) {
      const sets = ['--set', 'vectors.rule.kappa=0.66', '--set', 'network.roundMs=60000'];
      const replay = await json('run', join(out, 'worst-kappa.yaml'), '--engine', engine, ...sets);
      expect(checkIn(replay, 'robustness').verdict).to.equal('fail');
    }
  });

  it('prints each one, and says that nothing was claimed', async () => {
    const file = saved(TRIMMED);
    const { stdout } = await call('sim', [file, '--runs', '1', '--out', join(folder(), 'out')]);
    expectMentions(stdout, 'Nothing was claimed', 'Kappa is at least 0.667', 'worst-hull.yaml');
  });

  for (const [check, wrong, right] of [
    ['robustness', { rule: { kappa: 0.66 } }, { rule: { kappa: '2/3' } }],
    ['contraction', { rule: { factor: 0.7 } }, { rule: { factor: 1.2 } }],
    ['validity', { vectors: { validity: 'hull' } }, { vectors: { validity: 'box' } }],
  ] as const) {
    it(`refutes a false claim within ten seeds, for ${check}`, async () => {
      expect(await failedCheckOf(saved(TRIMMED, wrong), 10)).to.equal(check);
    });

    longIf(check !== 'robustness')(`passes a true claim, for ${check}`, async () => {
      const file = saved(TRIMMED, { ...right, faults: { liars: { nodes: 2 } } });
      expect((await searched(file, quickOrLong(10, 60))).verdict).to.equal('pass');
    });
  }

  for (const model of ['async-crash', 'async-byzantine', 'sync-graph'])
    longIf(model !== 'sync-graph')(`refutes a false factor in ${model}`, async () => {
      const [topology, code] = [
        model === 'sync-graph' ? 'wheel' : undefined,
        model === 'async-crash' ? MEAN : TRIMMED,
      ];
      const vectors = { model, f: 1, topology, validity: 'box' };
      const { worst, verdict } = await searched(saved(code, { vectors }));
      expect(verdict).to.equal('pass');
      if (model === 'async-crash') expect(worst.factor).to.be.closeTo(1 / 6, 1e-6);
      const claimed = saved(code, { vectors, rule: { factor: 0.99 * worst.factor } });
      expect(await failedCheckOf(claimed, 10)).to.equal('contraction');
    });

  it('shrinks to few nodes and coordinates', async () => {
    const vectors = { f: 4, inputs: cube(50), validity: 'box' };
    const { out } = await searched(saved(MEAN, { nodes: { count: 13 }, vectors }));
    const { nodes, vectors: shrunk } = shrunkIn(out);
    expect([nodes.count, shrunk.f, shrunk.inputs[0].length]).to.deep.equal([4, 1, 2]);
  });

  for (const [flaw, code] of Object.entries({
    'needs exactly d coordinates': `(points, context) => { if (points[0].length !== 12) throw new Error('size'); return (${MEAN})(points, context); }`,
    'always returns d coordinates': `(points) => Array.from({ length: 12 }, (_, k) => points.reduce((s, p) => s + p[k] / 7, 0))`,
    'is only wrong in a late coordinate': `(points, context) => (${TRIMMED})(points, context).map((x, k) => k === 10 ? (${MEAN})(points, context)[k] : x)`,
  }))
    it(`refutes a rule that ${flaw}`, async () => {
      const file = saved(code, { vectors: { inputs: cube(12), validity: 'box' } });
      expect(await failedCheckOf(file, 10)).to.equal('validity');
    });

  for (const [flaw, code] of Object.entries({
    'averages the first n - f points': `(points, context) => (${MEAN})(points.slice(0, -context.f), context)`,
    'trusts one node': "(points, { from, own }) => points[from.indexOf('n3')] ?? own",
    'copies a random point': '(points) => points[Math.floor(Math.random() * points.length)]',
  }))
    for (const model of ['sync-byzantine', 'async-byzantine'])
      longIf(model.startsWith('async') !== flaw.includes('one node'))(
        `refutes a rule that ${flaw} in ${model}`,
        async () => {
          const file = saved(code, { vectors: { model, validity: 'box' } });
          expect(await failedCheckOf(file, 10)).to.equal('validity');
        },
      );

  long("doesn't shrink to a size or to inputs that a claim wasn't made for", async () => {
    const median = perCoordinate(
      'return (xs[(xs.length - 1) >> 1] + xs[xs.length >> 1]) / 2 + 0 * Math.log(xs[f]);',
    );
    const vectors = { inputs: { uniform: { dimension: 2, min: 1, max: 2 } } };
    const { failure, out } = await searched(saved(median, { rule: { kappa: 1.49 }, vectors }));
    expect(failure).to.include({ check: 'robustness' });
    expect(Math.min(...shrunkIn(out).vectors.inputs.flat())).to.be.above(0);
    const corrected = await json(
      'run',
      join(out, 'shrunk.yaml'),
      '--set',
      'vectors.rule.kappa=1.5',
    );
    expect(checkIn(corrected, 'robustness').verdict).to.equal('pass');
  });

  for (const max of [1e-9, 1e12])
    long(`finds the same kappa if the inputs go up to ${max}`, async () => {
      const { failure, worstCases } = await searched(
        saved(TRIMMED, { rule: { kappa: 0.66 }, vectors: { inputs: cube(3, max) } }),
      );
      expect(failure).to.include({ check: 'robustness' });
      expect(worstCases[0].value).to.be.closeTo(2 / 3, 1e-6);
    });

  it("doesn't mistake rounding for an escape from the hull", async () => {
    const inputs = { uniform: { dimension: 40, min: 1e6, max: 1e6 + 0.1 } };
    const vectors = { model: 'async-crash', inputs, validity: 'hull', stop: { after: 30 } };
    expect((await searched(saved(MEAN, { vectors }), quickOrLong(5, 20))).verdict).to.equal('pass');
  });

  it('fails a false claim, however few seeds it has', async () => {
    const file = saved(TRIMMED, { seed: 5, rule: { kappa: 0.66 } });
    expect(await failedCheckOf(file, 2)).to.equal('robustness');
  });
});

describe('a sweep of worst cases on points', () => {
  it('starts without a search, and shows the progress of a single run', () => {
    const shown: string[] = [];
    const sweep = { 'vectors.f': [1, 2] };
    const file = saved(MEAN, { nodes: { count: 8 }, faults: { worstCase: true }, sweep });
    const config = loadConfig({ file, text: readFileSync(file, 'utf8') });
    worstProgress.line = { show: (text) => shown.push(text), clear: () => shown.push('') };
    try {
      const { cells } = expandSweep(config);
      expect([cells.length, shown]).to.deep.equal([2, []]);
      planRun(cells[0]!.config, 1);
    } finally {
      delete worstProgress.line;
    }
    expectMentions(shown.at(-2) ?? '', '8 nodes', shown.length - 1);
    expect(shown.at(-1)).to.equal('');
  });

  it("gives the trimmed mean's kappa as f/(n - 2f), and the worst factor from its own case", async () => {
    const counts = quickOrLong([7], [7, 13, 20]);
    const sweep = { repeat: 1, 'nodes.count': counts };
    const cells = await swept(saved(TRIMMED, { faults: { worstCase: true }, sweep }));
    for (const [i, n] of counts.entries()) {
      const { worstKappa, kappaBound } = cells[i];
      expect(worstKappa.mean).to.be.closeTo(2 / (n - 4), 1e-6);
      expect(kappaBound.mean).to.be.closeTo(2 / (n - 4), 1e-6);
    }
    expect(cells[0].worstFactor.mean).to.be.within(0.8, 0.85);
    expect([cells[0].leftBox.mean, cells[0].leftHull.mean]).to.deep.equal([0, 1]);
  });

  long('includes the built-in rules', async () => {
    const vectors = { rule: 'coordinate-wise', inputs: cube(2), stop: undefined };
    const cells = await swept(
      saved('0', {
        vectors,
        faults: { worstCase: true },
        sweep: { repeat: 1, 'vectors.f': [1, 2] },
      }),
    );
    expect(cells[0].worstFactor.mean).to.be.within(0.5, Math.SQRT1_2 + 1e-6);
  });
});
