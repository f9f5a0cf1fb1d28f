/** Large-scale simulations, which record only totals, with message delays and custom gossip protocols. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { errorText } from '../../../pkg/core/errors.ts';
import { judgeLargeScale } from '../../../pkg/kinds/gossip/large-scale/checks.ts';
import { LargeScaleHistory } from '../../../pkg/kinds/gossip/large-scale/history.ts';
import type { GossipResult } from '../../../pkg/kinds/gossip/result-format.ts';
import { gossipView } from '../../../pkg/kinds/gossip/view/view.ts';
import type { GossipPlan } from '../../../pkg/algorithms/gossip/plan.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { measure, simRunner } from '../../../pkg/lab/search/trial.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { expectMentions } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const TWICE = `
  learned(node, rumor, from) {
    for (const peer of node.sample(node.fanOut, from)) node.tell(peer, rumor);
    node.after(50, rumor);
  },
  timer: (node, rumor) => node.tell(node.pick(node.peers), rumor),`;

const FLOOD =
  'learned(node, rumor, from) { for (const peer of node.peers) if (peer !== from) node.tell(peer, rumor); }';
const SLOW = { delayMs: { min: 10, max: 50 }, loss: 0.1 };
const GRAPH = { kind: 'random-regular', degree: 4 };

const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

function varianceOfMean(values: readonly number[]): number {
  const mean = meanOf(values);
  return meanOf(values.map((value) => (value - mean) ** 2)) / (values.length - 1);
}

const largeScaleOf = (gossip: object, fields: object = {}) =>
  configOf(
    {
      experiment: 'gossip',
      engine: 'sim',
      nodes: { count: 2000 },
      gossip: { messages: { count: 1, from: ['n1'] }, ...gossip },
      ...fields,
    },
    { folder: '.' },
  );

const resultOf = async (gossip: object, fields?: object): Promise<GossipResult> =>
  (await simulateResult(largeScaleOf(gossip, fields), 1)).result as GossipResult;

describe('a large-scale simulation with message delays or a custom protocol', () => {
  const folder = temporaryFolders();

  function ownMode(handlers: string, top = ''): object {
    const file = join(folder(), 'mode.mjs');
    writeFileSync(file, `${top}\nexport default { ${handlers} };`);
    return { file };
  }

  for (const [name, gossipOf, network] of [
    ['a custom protocol with timers', () => ({ mode: ownMode(TWICE), fanOut: 2 }), SLOW],
    [
      'flooding on a graph',
      () => ({ mode: ownMode(FLOOD), topology: GRAPH }),
      { delayMs: 5, loss: 0.2 },
    ],
    ['infect-and-die', () => ({ mode: 'spec', fanOut: 3 }), SLOW],
    ['push, with delays of about one round', () => ({ mode: 'push' }), { delayMs: { mean: 80 } }],
    [
      'push-pull on a graph',
      () => ({ mode: 'push-pull', topology: GRAPH }),
      { delayMs: { min: 1, max: 20 } },
    ],
  ] as const) {
    longIf(/flooding|push/.test(name))(
      `matches the metrics of fully traced runs: ${name}`,
      async () => {
        const gossip = gossipOf();
        const samples = [];
        for (const level of ['facts', 'sums']) {
          const config = largeScaleOf(gossip, { nodes: { count: 100 }, network, trace: { level } });
          const runs = [];
          for (let seed = 1; seed <= quickOrLong(30, 300); seed++) {
            const trial = await simRunner(true)(config, seed);
            expect(trial.judgement.verdict, `${level}, seed ${seed}`).to.equal('pass');
            runs.push(measure(trial).measured);
          }
          samples.push(runs);
        }
        for (const metric of [
          'coverage',
          'sent',
          name.startsWith('push-pull') ? 'rounds' : 'lastDeliveryMs',
        ]) {
          // A rumor has no delivery time if every message from its origin was lost.
          const [full = [], sums = []] = samples.map((runs) =>
            runs
              .filter((run) => metric !== 'lastDeliveryMs' || run['payloadsPerDelivery'] !== null)
              .map((run) => run[metric] ?? NaN),
          );
          const standardError = Math.sqrt(varianceOfMean(full) + varianceOfMean(sums));
          expect(meanOf(sums), metric).to.be.closeTo(meanOf(full), 3.5 * standardError + 1e-9);
        }
      },
    );
  }

  it('fails the coverage check if infect-and-die uses a fan-out one above or below the planned value', async () => {
    const judged = planRun(largeScaleOf({ mode: 'spec', fanOut: 3 }, { network: SLOW }), 1).setup
      .plan as GossipPlan;
    const verdicts = [];
    for (const fanOut of [2, 3, 4]) {
      const { records } = await simulateResult(
        largeScaleOf({ mode: 'spec', fanOut }, { network: SLOW }),
        1,
      );
      const { checks } = judgeLargeScale(LargeScaleHistory.of(judged, records));
      verdicts.push(checks.find(({ name }) => name === 'coverage')?.verdict);
    }
    expect(verdicts).to.deep.equal(['fail', 'pass', 'fail']);
  });

  it("aggregates a custom protocol's emitted events, and counts the events and logs that it omits", async () => {
    const start =
      "start(node) { node.emit('number', Number(node.self.slice(1))); node.emit(node.self); node.log('up'); },";
    const result = await resultOf({ mode: ownMode(`${start}${TWICE}`) });
    const { facts: [first, ...named] = [], others, logs } = result.crowd?.emitted ?? {};
    expect(first).to.include({ name: 'number', count: 2000 });
    expect(first?.numbers).to.include({ count: 2000, least: 1, most: 2000 });
    expect(first?.numbers?.mean).to.be.closeTo(1000.5, 1e-6);
    expect([named.length + others!, logs]).to.deep.equal([2000, 2000]);
    expectMentions(gossipView.outcomeLines(result, 200).join(' '), 'number', 2000, 'node.log');
  });

  it('gives each node its own module variables and state', async () => {
    const handlers = `start(node) { node.emit('starts', ++starts + (node.state.starts = (node.state.starts ?? 0) + 1)); },${TWICE}`;
    const { crowd } = await resultOf({ mode: ownMode(handlers, 'let starts = 0;') });
    expect(crowd?.emitted?.facts[0]?.numbers).to.include({ count: 2000, least: 2, most: 2 });
  });

  for (const count of [4, 2000]) {
    it(`never returns an excluded peer from node.sample() with ${count} nodes`, async () => {
      const start = `start(node) {
        const drawn = node.sample(2, new Set(['n1', 'n2']));
        const left = Math.min(2, node.peers.length - ['n1', 'n2'].filter((id) => id !== node.self).length);
        if (new Set(drawn).size !== left || drawn.some((id) => ['n1', 'n2', node.self].includes(id))) throw new Error(String(drawn));
      },`;
      const { checks } = await resultOf(
        { mode: ownMode(`${start}${TWICE}`) },
        { nodes: { count } },
      );
      expect(checks.find(({ name }) => name === 'no-errors')?.verdict).to.equal('pass');
    });
  }

  for (const [what, handlers, told] of [
    ['throws', "learned(node) {\nthrow new Error('broken'); }", ['n1', 'broken', 'mode.mjs:3']],
    [
      'leaves a promise rejection unhandled',
      "learned() { Promise.reject(new Error('broken')); }",
      ['n1', 'broken'],
    ],
    ['mutates node.peers', 'learned(node) { node.peers.pop(); }', ['node.peers', 'node.sample']],
  ] as const) {
    it(`fails when a custom protocol ${what}`, async () => {
      const { verdict, checks } = await resultOf({ mode: ownMode(handlers) });
      expect(verdict).to.equal('fail');
      expectMentions(checks.find(({ name }) => name === 'no-errors')?.detail ?? '', ...told);
    });
  }

  it('is rejected for averaging, and for ordered links with random delays', () => {
    const nodes = { count: 20_000, inputs: { uniform: { min: 0, max: 1 } } };
    for (const [field, fields] of [
      ['network.delayMs', { gossip: undefined, averaging: {}, nodes, network: { delayMs: 5 } }],
      ['network.ordered', { nodes: { count: 20_000 }, network: { ...SLOW, ordered: true } }],
    ] as const) {
      expect(() => largeScaleOf({ mode: 'spec' }, fields))
        .to.throw()
        .satisfy((error: unknown) => errorText(error).includes(field));
    }
  });
});
