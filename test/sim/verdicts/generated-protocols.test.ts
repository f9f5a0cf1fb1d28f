/** Compares the verdicts on generated protocols and rules with what we can work out without the checks. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { pick, Random } from '../../../pkg/core/random.ts';
import { explore, run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { quickOrLong } from '../../support/effort.ts';
import { readTrace } from '../../support/processes/lab-process.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();

function saved(source: string): string {
  const file = join(folder(), 'source.mjs');
  writeFileSync(file, `export default ${source};`);
  return file;
}

type Choose = <T>(...options: readonly T[]) => T;

/** Runs a test for each seed, and returns the labels that it gave them. */
async function labelsOf(
  seeds: number,
  test: (seed: number, choose: Choose, random: Random) => Promise<string>,
): Promise<readonly string[]> {
  const labels = [];
  for (let seed = 1; seed <= quickOrLong(seeds, 20 * seeds); seed++) {
    const random = Random.fromSeed(seed);
    labels.push(await test(seed, (...options) => pick(options, random), random));
  }
  return labels;
}

const simulate = (experiment: object, seed: number, out?: string) =>
  run(experiment as ExperimentInput, { engine: 'sim', seed, ...(out && { out }) });

const collecting = (estimate: string) => `{
    state: ({ id, input }) => ({ known: { [id]: input } }),
    cycle(node) { for (const peer of node.sample(1)) node.send(peer, node.state); },
    message(node, { known }) { Object.assign(node.state.known, known); },
    estimate({ state, input, ids }) { const xs = Object.values(state.known), mean = xs.reduce((a, b) => a + b) / xs.length; return ${estimate}; },
  }`;

describe('averaging that claims to be reliable', () => {
  const LOSES_MASS = `{
    state: ({ input }) => ({ s: input, w: 1 }),
    cycle(node) { node.send(node.sample(1)[0], { s: (node.state.s /= 2), w: (node.state.w /= 2) }); },
    message({ state }, { s, w }) { state.s += s; state.w += w; },
    estimate: ({ state, input }) => (state.w > 0 ? state.s / state.w : input),
  }`;

  it("never fails if it's right, and passes only at the mean", async () => {
    const labels = await labelsOf(12, async (seed, choose, random) => {
      const source = choose(
        collecting('mean'),
        collecting('xs.length < ids.length ? input : mean'),
        LOSES_MASS,
      );
      const inputs = Array.from({ length: choose(3, 5, 8) }, () => 100 * random.float());
      const fault = {
        fault: choose('partition', 'pause', 'restart'),
        nodes: ['n1'],
        atMs: choose(0, 900),
        forMs: choose(200, 3000),
      };
      const experiment = {
        experiment: 'gossip',
        nodes: { inputs },
        averaging: {
          protocol: { file: saved(source), reliable: true },
          topology: choose('ring', 'line', 'complete'),
        },
        network: {
          loss: choose(0, 0.05, 0.3),
          delayMs: choose<object | number>(0, 20, { mean: 150 }),
        },
        faults: { schedule: choose([], [fault]) },
      };
      const { verdict, nodes } = Object(await simulate(experiment, seed));
      const mean = inputs.reduce((a, b) => a + b) / inputs.length;
      const allowed = 0.0021 * (Math.max(...inputs) - Math.min(...inputs));
      if (source !== LOSES_MASS) expect(verdict, `seed ${seed}`).to.not.equal('fail');
      for (const node of verdict === 'pass' ? nodes : [])
        expect(node.average, `seed ${seed}`).to.be.closeTo(mean, allowed);
      return verdict;
    });
    expect(labels).to.include.members(['pass', 'fail']);
  });
});

describe('protocol.epsilon', () => {
  it('gives the verdicts of an invariant that says the same, in a run and in explore', async () => {
    const labels = await labelsOf(8, async (seed, choose) => {
      const [epsilon, inputs] = [
        choose(0.13, 0.3, 0.55),
        [choose(0, 0.25), choose(0, 0.5), choose(0.5, 1)],
      ];
      const handlers = `state: () => ({}),
        start(node) { node.broadcast(node.input); },
        message(node, b) {
          const a = node.input;
          if (!node.state.isDone) node.decide(${choose('(a + b) / 2', 'Math.min(a, b)', 'a + 1.1 * (b - a)')});
          node.state.isDone = true;
        }`;
      const invariant = `invariants: { fine({ nodes }) {
        const xs = nodes.map((it) => it.decision).filter((x) => typeof x === 'number');
        return xs.every((x) => x >= ${Math.min(...inputs)} - 1e-9 && x <= ${Math.max(...inputs)} + 1e-9 && xs.every((y) => x - y <= ${epsilon} + 1e-9));
      } }`;
      const verdictsOf = async (protocol: object): Promise<string> => {
        const experiment = {
          experiment: 'protocol',
          nodes: { inputs },
          protocol,
        } as ExperimentInput;
        return `${explore(experiment).verdict} ${(await simulate(experiment, seed)).verdict}`;
      };
      const expected = await verdictsOf({ file: saved(`{ ${handlers}, ${invariant} }`) });
      expect(
        await verdictsOf({ file: saved(`{ ${handlers} }`), epsilon }),
        `seed ${seed}`,
      ).to.equal(expected);
      return expected;
    });
    expect(labels).to.include.members(['pass pass', 'fail fail']);
  });
});

type Point = readonly number[];
const widthOf = (points: readonly Point[]): number =>
  Math.max(...points.flatMap((a) => points.map((b) => Math.hypot(a[0]! - b[0]!, a[1]! - b[1]!))));

describe('a rule on points, with faults', () => {
  it('has the verdicts that its values in the trace call for', async () => {
    const labels = await labelsOf(10, async (seed, choose, random) => {
      const next = choose(
        'mean',
        'xs[xs.length >> 1]',
        'own[k] + 1.7 * (mean - own[k])',
        'round === 2 ? own[k] + 0.3 : mean',
      );
      const file = saved(`(points, { own, round }) => own.map((_, k) => {
        const xs = points.map((p) => p[k]).sort((a, b) => a - b), mean = xs.reduce((a, b) => a + b) / xs.length;
        return ${next};
      })`);
      const inputs = Array.from({ length: 7 }, (): Point => [random.float(), random.float()]);
      const [factor, out] = [choose(0.5, 1.05), folder()];
      const experiment = {
        experiment: 'vectors',
        vectors: {
          model: 'async-crash',
          f: 1,
          inputs,
          validity: 'box',
          rule: { file, factor },
          stop: { after: 4 },
        },
        network: { delayMs: { min: 1, max: 20 }, loss: choose(0, 0.2) },
        faults: choose<object>(
          { plan: [{ node: 'n2', afterSends: 1 + random.integer(12) }] },
          {
            schedule: [
              { fault: choose('restart', 'partition'), nodes: ['n1'], atRound: 1, forMs: 30 },
            ],
          },
        ),
      };
      const { checks } = await simulate(experiment, seed, out);
      const rounds = Map.groupBy(
        readTrace(out).filter(({ kind }) => kind === 'round'),
        (each) => each['round'],
      );
      const held = [0, 1, 2, 3, 4].map((round) =>
        (rounds.get(round) ?? []).map((each) => each['value'] as Point),
      );
      const isOutside = (x: number, k: number) =>
        inputs.every((input) => x < input[k]! - 1e-9) ||
        inputs.every((input) => x > input[k]! + 1e-9);
      const widths = held.map(widthOf);
      const expected = [
        held.flat().some((point) => point.some(isOutside)),
        widths.some(
          (width, i) => i > 0 && width > 1e-4 && width > (factor + 1e-9) * widths[i - 1]!,
        ),
      ].map((isBroken) => (isBroken ? 'fail' : 'pass'));
      const found = ['validity', 'contraction'].map(
        (name) => checks.find((each) => each.name === name)?.verdict,
      );
      expect(found, `seed ${seed}`).to.deep.equal(expected);
      return expected.join();
    });
    expect(labels).to.include.members(['pass,pass', 'fail,fail']);
  });
});

describe('the links of more than a thousand nodes', () => {
  it('keep their order, lose nothing, and respect a partition', async () => {
    const labels = await labelsOf(1, async (seed, choose) => {
      const [count, cut] = [choose(1002, 1100, 2048), seed % 2 === 1 ? 300 : 0];
      const file = saved(`{
        state: () => ({ sent: {}, last: {}, got: 0, ticks: 0 }),
        start: (node) => node.after(20 * node.random(), 'tick'),
        timer(node) {
          const me = Number(node.id.slice(1)) - 1;
          for (let i = me === 0 ? 500 : 1; i--; ) {
            const to = node.ids[(me + (me === 0 ? 1 + Math.floor(node.random() * ${count - 1}) : node.pick([1, 32, 512]))) % ${count}];
            node.send(to, { k: (node.state.sent[to] = (node.state.sent[to] ?? 0) + 1), at: node.now });
          }
          if (++node.state.ticks < 4) node.after(20, 'tick');
        },
        message({ id, state }, { k, at }, from) {
          const [a, b] = [id, from].map((it) => Number(it.slice(1)) <= ${cut});
          if (k < state.last[from] || (a !== b && at > 22 && at < 48)) throw new Error('from ' + from);
          state.last[from] = k;
          state.got++;
        },
        measures: { got: ({ living }) => living.reduce((sum, { state }) => sum + state.got, 0) },
      }`);
      const nodes = Array.from({ length: cut }, (_, i) => `n${i + 1}`);
      const { verdict, measures } = await simulate(
        {
          experiment: 'protocol',
          nodes: { count },
          protocol: { file, forMs: 400, twice: false },
          network: { ordered: true, delayMs: { min: 1, max: 60 } },
          faults: { schedule: cut ? [{ fault: 'partition', nodes, atMs: 20, forMs: 30 }] : [] },
        },
        seed,
      );
      const sent = 4 * (500 + count - 1);
      expect(Object(measures).got).to.be.within(cut ? sent / 2 : sent, cut ? sent - 1 : sent);
      return verdict;
    });
    expect(new Set(labels)).to.have.all.keys('pass');
  });
});
