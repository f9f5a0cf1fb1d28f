/** A search of a custom rule reaches known worst cases, and reports all that it saw. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { long, longIf } from '../../support/effort.ts';
import {
  checkIn,
  cube,
  MEAN,
  perCoordinate,
  pointRulesIn,
  TRIMMED,
} from '../../support/experiments/point-rules.ts';
import { projectIn } from '../../support/processes/project.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { failedCheckOf } from '../../support/experiments/search.ts';
import { search } from '../../../pkg/lab/index.ts';

const folder = temporaryFolders();
const { saved, json, searched } = pointRulesIn(folder);

/** Averages the `keep` points with the best scores, comparing only the first `sample` coordinates. */
const KRUM = `(given, { n, f, settings: { keep = n - f, sample = given[0].length, lastWins } }) => {
  const points = lastWins ? given.toReversed() : given;
  const sum = (xs) => xs.reduce((a, b) => a + b, 0);
  const gap = (p, q) => sum(p.slice(0, sample).map((x, k) => (x - q[k]) ** 2));
  const scores = points.map((p) => sum(Float64Array.from(points, (q) => gap(p, q)).sort().subarray(0, n - f)));
  const best = [...points.keys()].sort((i, j) => scores[i] - scores[j]).slice(0, keep);
  return points[0].map((_, k) => sum(best.map((i) => points[i][k] / keep)));
}`;
const MEDIAN = perCoordinate('return xs[xs.length >> 1];');

const found = ({ worstCases }: { worstCases: { goal: string; value: number }[] }, goal: string) =>
  worstCases.find((each) => each.goal === goal)?.value;

describe('the worst case of a rule on points', () => {
  // These cases were built by hand, and confirmed with the ByzFL library.
  for (const [keep, count, f, kappa] of [
    [1, 11, 2, 2.28],
    [1, 15, 3, 2.66],
    [15, 19, 4, 1.45],
  ] as const)
    longIf(count > 11)(`reaches ${kappa} if Krum keeps ${keep} of ${count} points`, async () => {
      const vectors = { f, inputs: cube(2), stop: { after: 1 } };
      const file = saved(KRUM, { rule: { settings: { keep } }, nodes: { count }, vectors });
      expect(found(await searched(file, 1), 'kappa')).to.be.closeTo(kappa, 0.02);
    });

  it('has a lie that is wild in only one coordinate', async () => {
    const file = saved(KRUM, {
      rule: { settings: { keep: 1, sample: 11 } },
      vectors: { inputs: cube(12) },
    });
    expect(found(await searched(file, 1), 'kappa')).to.equal(1e8);
  });

  it('uses more than eight independent coordinates', async () => {
    const { worst } = await searched(saved(MEDIAN, { vectors: { inputs: cube(30) } }), 1);
    expect(worst.factor).to.be.closeTo(Math.SQRT2, 0.01);
  });

  it('has lies that are a little off in every coordinate', async () => {
    const filter = `(points, context) => {
      const median = (${MEDIAN})(points, context);
      const gap = (point) => Math.max(...point.map((x, k) => Math.abs(x - median[k])));
      return (${MEAN})(points.toSorted((p, q) => gap(p) - gap(q)).slice(0, 5), context);
    }`;
    const file = saved(filter, { vectors: { inputs: cube(50), stop: { after: 1 } } });
    expect(found(await searched(file, 1), 'kappa')).to.be.above(9);
  });

  it("doesn't depend on how the rule breaks ties", async () => {
    const report = await searched(saved(KRUM, { vectors: { inputs: cube(2) } }), 1);
    const claim = [
      '--set',
      'vectors.rule.kappa=2.66',
      '--set',
      'vectors.rule.settings={lastWins: true}',
    ];
    const again = await json('run', join(report.out, 'worst-kappa.yaml'), ...claim);
    expect(checkIn(again, 'robustness').verdict).to.equal('fail');
  });

  it('can come from a later round of any seed', async () => {
    const tiring = `(points, { f, round }) => (${TRIMMED})(points, { f: round < 2 ? f : f - 1 })`;
    const report = await searched(saved(tiring, { faults: { liars: { nodes: 2 } } }), 20);
    expect([report.verdict, found(report, 'box')]).to.deep.equal(['pass', 1]);
    const again = await json(
      'run',
      join(report.out, 'worst-box.yaml'),
      '--set',
      'vectors.validity=box',
    );
    expect(checkIn(again, 'validity').verdict).to.equal('fail');
  });

  long('gets better with more runs', async () => {
    const file = saved(KRUM, { rule: { settings: { keep: 1 } } });
    expect((await searched(file, 1000)).worst.factor).to.be.above(
      (await searched(file, 1)).worst.factor,
    );
  });

  long('refutes a false claim in a large cluster', async () => {
    const vectors = { f: 40, inputs: cube(2), stop: { after: 1 } };
    const file = saved(TRIMMED, { rule: { kappa: 0.55 }, nodes: { count: 150 }, vectors });
    expect(await failedCheckOf(file, 1)).to.equal('robustness');
  });
});

describe('a lie that is not finite', () => {
  const CAREFUL = `(points, { f }) => (${TRIMMED})(points.map((p) => p.map((x) => (Number.isNaN(x) ? 0 : x))), { f })`;
  /** An infinity times 0 is NaN. */
  const MASKED = perCoordinate('return xs.reduce((sum, x, i) => sum + x * Number(i === 3), 0);');
  const vectors = { validity: 'box', inputs: cube(2), stop: { after: 1 } };

  it('is tried and saved, but fails no search without the claim', async () => {
    const report = await searched(saved(MASKED, { vectors }), 3);
    expect([report.verdict, found(report, 'nan'), found(report, 'infinity')]).to.deep.equal([
      'pass',
      1,
      1,
    ]);
    const again = await json('run', join(report.out, 'worst-infinity.yaml'));
    expect(checkIn(again, 'integrity').detail).to.include('Infinity').and.include('returned NaN');
  });

  for (const [code, verdict] of [
    [MASKED, 'fail'],
    [CAREFUL, 'pass'],
  ] as const)
    it(`can ${verdict} a search with the claim`, async () => {
      const file = saved(code, {
        rule: { handlesNonFinite: true },
        vectors,
        faults: { liars: { nodes: 2 } },
      });
      expect((await search(file, { seed: 1, runs: 30, jobs: 1, shrink: false })).verdict).to.equal(
        verdict,
      );
    });

  for (const [code, verdict] of [
    [MASKED, 'fail'],
    [CAREFUL, 'pass'],
  ] as const)
    it(`can come from a custom attacker, and ${verdict}`, async () => {
      const files = { 'lie.mjs': 'export default () => [NaN, -Infinity];' };
      const faults = { liars: { nodes: 2, strategy: { file: './lie.mjs' } } };
      expect((await json('run', saved(code, { vectors, files, faults }))).verdict).to.equal(
        verdict,
      );
    });
});

const run = async (code: string, inputs: object) =>
  checkIn(await json('run', saved(code, { vectors: { validity: 'hull', inputs } })), 'validity')
    .verdict;

const line = (more: (i: number) => number[]) =>
  Array.from({ length: 7 }, (_, i) => [0.1, ...more(i)]);

describe('rounding', () => {
  for (const step of [0, 1e9])
    it(`doesn't hide an escape beside timestamps that are ${step} apart`, async () => {
      const inputs = line((i) => [1.7e12 + i * step]);
      expect(await run('([[x, time]]) => [x + 0.01, time]', inputs)).to.equal('fail');
      expect(await run(MEAN, inputs)).to.equal('pass');
    });

  it('can reach a coordinate that is 0 everywhere', async () => {
    const turned = `(points) => {
      const turn = ([x, y], a) => [x * Math.cos(a) - y * Math.sin(a), x * Math.sin(a) + y * Math.cos(a)];
      return turn((${MEAN})(points.map((p) => turn(p, 1)), {}), -1);
    }`;
    expect(
      await run(
        turned,
        line(() => [0]),
      ),
    ).to.equal('pass');
  });

  for (const [result, verdict] of [
    ['Float32Array.from(own)', 'pass'],
    ['[...Float32Array.from(own)]', 'fail'],
    ['Float32Array.from(own, (x) => x + 0.0001)', 'fail'],
  ] as const)
    it(`follows the type of ${result}`, async () => {
      expect(
        await run(
          `([own]) => ${result}`,
          line(() => [0.7]),
        ),
      ).to.equal(verdict);
    });
});

describe('a failed claim', () => {
  const sends = [{ from: 'n3', to: 'n1', point: [9, 0] }];
  const detailOf = async (rule: object, validity: string, check: string) => {
    const vectors = {
      f: 1,
      validity,
      inputs: [
        [0, 0],
        [3, 0],
        [0, 0],
      ],
      stop: { after: 1 },
    };
    const file = saved(MEAN, {
      rule,
      nodes: { count: 3 },
      vectors,
      faults: { liars: { nodes: 1, sends } },
    });
    return checkIn(await json('run', file), check).detail;
  };
  const CALL =
    "In round 0, n1's rule returned (4, 0) for (9, 0) from Byzantine n3, (0, 0) from n1, (3, 0) from n2.";

  it('shows the call that left the box, or set kappa', async () => {
    expect(await detailOf({}, 'box', 'validity')).to.include(CALL);
    expect(await detailOf({ kappa: 1 }, 'none', 'robustness')).to.include(CALL);
  });

  it('shows both calls that set the factor', async () => {
    expect(await detailOf({ factor: 0.5 }, 'none', 'contraction'))
      .to.include(CALL)
      .and.include("n2's rule returned (1, 0)");
  });

  it('has enough digits to tell the result from the honest points', async () => {
    const vectors = { validity: 'box', inputs: Array.from({ length: 7 }, () => [100, 100]) };
    const result = await json('run', saved('([[x, y]]) => [x + 0.0025, y]', { vectors }));
    expect(checkIn(result, 'validity').detail).to.include(
      'returned (100.0025, 100) for (100, 100)',
    );
  });
});

const ring = (code: string, vectors: object, more: object) =>
  saved(code, { vectors: { f: 1, topology: 'ring', inputs: cube(2), ...vectors }, ...more });

const lyingOnRing = (nodes: string[]) =>
  ring(TRIMMED, { fPer: 'neighbourhood', validity: 'box' }, { faults: { liars: { nodes } } });

describe('points on a graph', () => {
  it("show a rule and an attacker the user's graph", async () => {
    const rule = '(_, { graph, self }) => [graph[self].length, graph.n7.length]';
    const files = {
      'lie.mjs':
        'export default ({ graph }) => { if (String(graph.n7) !== "n1,n6") throw graph.n7; return [9, 9]; };',
    };
    const faults = { liars: { nodes: 1, strategy: { file: './lie.mjs' } } };
    const { verdict, nodes } = await json('run', ring(rule, {}, { files, faults }));
    expect([verdict, nodes[0].decision]).to.deep.equal(['pass', [2, 2]]);
  });

  it("give a Byzantine node's rule only its neighbors' points", async () => {
    const rule = '(points) => { if (points.length !== 3) throw points.length; return points[0]; }';
    const result = await json('run', ring(rule, {}, { faults: { liars: { nodes: 1 } } }));
    expect(checkIn(result, 'integrity').verdict).to.equal('pass');
  });

  it('can have f Byzantine nodes in each neighborhood, but no more', async () => {
    expect((await searched(lyingOnRing(['n1', 'n4']), 3)).verdict).to.equal('pass');
    expect((await call('run', [lyingOnRing(['n1', 'n3'])])).stderr).to.include(
      'n2 has 2 Byzantine neighbors',
    );
  });

  it('can exceed f on request, without guarantees', async () => {
    const file = saved(TRIMMED, { faults: { liars: { nodes: 3 }, allowOverBudget: true } });
    expect((await json('run', file)).outsideModel).to.include(
      '3 Byzantine nodes exceed vectors.f = 2',
    );
  });
});

const exported = async (faults: object, ...args: string[]) => {
  const files = { 'mean.mjs': `export default ${MEAN};` };
  const sweep = { repeat: 1, 'vectors.rule.file': ['./rule.mjs', './mean.mjs'] };
  const file = saved(TRIMMED, { files, faults, sweep, vectors: { inputs: cube(2) } });
  const [out, made] = [join(folder(), 'out'), join(folder(), `a.${args[1]}`)];
  const { stdout } = await call('run', [file, '--jobs', '1', '--out', out]);
  await call('murmuration', ['report', out, ...args, '--out', made]);
  return { stdout, text: readFileSync(made, 'utf8') };
};

describe('a table for a paper', () => {
  it('says "at least" and "unbounded", as the terminal does', async () => {
    const { stdout, text } = await exported(
      { worstCase: true },
      '--to',
      'tex',
      '--y',
      'worstKappa',
    );
    expect(stdout)
      .to.match(/≥ 0\.667[^]*unbounded[^]*lower bound/)
      .and.not.include('100000000');
    expect(text)
      .to.match(/Worst case[^]*\$\\geq 0\.667\$[^]*unbounded/)
      .and.not.match(/Mean|100\{/);
  });

  it('has no lower bound under a given attack, and can plot the spread', async () => {
    const { stdout, text } = await exported(
      { liars: { nodes: 2 } },
      '--to',
      'svg',
      '--y',
      'spread',
    );
    expect(stdout)
      .to.include('Kappa')
      .and.not.match(/lower bound|≥/i);
    expect(text).to.include('<svg');
  });
});

const failedCheck = async (code: string, nodes: object, rule = {}, f = 1) => {
  const agreement = { model: 'sync-byzantine', f, rule: { file: 'rule.mjs', ...rule } };
  const experiment = {
    experiment: 'agreement',
    nodes,
    agreement,
    faults: { liars: { nodes: f } },
  };
  const here = folder();
  projectIn(here, experiment, { 'rule.mjs': `export default ${code};` });
  return failedCheckOf(join(here, 'a.yaml'), 1);
};

describe('a search of a rule on numbers', () => {
  const UNSORTED = '(_, { heard }) => { const xs = heard.toSorted(); return (xs[1] + xs[2]) / 2; }';
  const POSITIVE = '(values) => (values[0] + Math.max(0, ...values)) / 2';

  it('uses several digits and both signs if the file has no inputs', async () => {
    expect(await failedCheck(UNSORTED, { count: 4 })).to.equal('validity');
    expect(await failedCheck(POSITIVE, { count: 4 })).to.equal('validity');
  });

  it("keeps to the file's inputs", async () => {
    expect(
      await failedCheck(POSITIVE, { count: 4, inputs: { uniform: { min: 0, max: 1 } } }),
    ).to.equal(undefined);
  });

  for (const [count, f] of [
    [25, 8],
    [121, 40],
  ] as const)
    long(`refutes a false factor on ${count} nodes`, async () => {
      const mean = '(values) => values.reduce((a, b) => a + b) / values.length';
      expect(await failedCheck(mean, { count }, { factor: 0.85 }, f)).to.equal('contraction');
    });
});
