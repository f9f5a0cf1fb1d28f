/** Correct simulated gossip runs that serve as starting points for testing the checks. */
import { expect } from 'chai';
import { it } from 'mocha';
import { GossipHistory } from '../../../pkg/kinds/gossip/checks/history.ts';
import { judgeGossip } from '../../../pkg/kinds/gossip/checks/registry.ts';
import type { Finding, Verdict } from '../../../pkg/checkers/check.ts';
import type { GossipPlan } from '../../../pkg/algorithms/gossip/plan.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { detailsOf, expectMentions, type Mention } from '../facts.ts';
import { simulateGossip, type SimulatedGossip } from './simulate-gossip.ts';

/** Returns a function that simulates the experiment on its first call and caches the result. */
function once(fields: object): () => Promise<SimulatedGossip> {
  let run: Promise<SimulatedGossip> | undefined;
  // The loader expects YAML, but JSON is valid YAML, so we can serialize the experiment as JSON.
  const text = JSON.stringify({ experiment: 'gossip', engine: 'sim', ...fields });
  return () => (run ??= simulateGossip(text, 7));
}

const RUMORS = { messages: { count: 6, perSecond: 20 } };

/** Five nodes publish rumors n1:1 through n5:1 and n1:2, and every node receives all of them. */
export const reliable = once({ nodes: { count: 5 }, gossip: RUMORS });

/** Like `reliable`, but n5 is partitioned from 100 ms onward, so it receives only n1:1 and n2:1. */
export const cutOff = once({
  nodes: { count: 5 },
  gossip: RUMORS,
  faults: { schedule: [{ fault: 'partition', nodes: ['n5'], atMs: 100 }] },
});

/** Infect-and-die (`spec`) with 200 rumors and 12 nodes. The fan-out is low enough that some nodes miss rumors. */
export const spec = once({
  nodes: { count: 12 },
  gossip: { mode: 'spec', fanOut: 3, messages: { count: 200, perSecond: 200 } },
});

/** n2 crashes after 1 s, and n3 is paused from 2 s to 5 s. */
export const membership = once({
  nodes: { count: 5 },
  membership: { detectMs: 2500 },
  faults: {
    schedule: [
      { fault: 'crash', nodes: ['n2'], atMs: 1000 },
      { fault: 'pause', nodes: ['n3'], atMs: 2000, forMs: 3000 },
    ],
  },
});

/** n1 crashes on its first send. There's no membership protocol, so the other nodes never find out. */
export const oneDead = once({
  nodes: { count: 5 },
  gossip: RUMORS,
  faults: { plan: [{ node: 'n1', afterSends: 1 }] },
});

/** Push-sum averaging, in which nodes exchange mass and weight. */
export const averaging = once({
  nodes: { count: 6, inputs: [1, 2, 3, 4, 5, 9] },
  averaging: { protocol: 'push-sum', cycles: 30 },
});

/** Returns the named check's finding for a trace. */
export function gossipFinding(name: string, { plan, records }: SimulatedGossip): Finding {
  const { checks } = judgeGossip(GossipHistory.of(plan, records));
  const found = checks.find((check) => check.name === name);
  if (found === undefined) throw new Error(`no check ${name}`);
  return found;
}

const VERBS = { pass: 'passes', fail: 'fails', unknown: 'is inconclusive' } as const;

export interface GossipCase {
  /** Completes the sentence "<check> fails when ...". */
  readonly name: string;
  readonly from: () => Promise<SimulatedGossip>;
  /** Corrupts the trace. If omitted, the trace is checked unchanged. */
  readonly doctor?: (records: readonly TraceRecord[]) => readonly TraceRecord[];
  readonly plan?: Partial<GossipPlan>;
  /** The names and numbers that the finding must mention. Omit this if the verdict is enough. */
  readonly tells?: readonly Mention[];
}

/** Declares one test per case, which asserts that the check gives this verdict and mentions the expected evidence. */
export function itJudgesGossip(
  check: string,
  verdict: Verdict,
  cases: readonly GossipCase[],
): void {
  for (const { name, from, doctor, plan, tells } of cases) {
    it(`${VERBS[verdict]} when ${name}`, async () => {
      const sound = await from();
      const records = doctor?.(sound.records) ?? sound.records;
      const found = gossipFinding(check, { plan: { ...sound.plan, ...plan }, records });
      expect(found.verdict, found.detail).to.equal(verdict);
      if (tells !== undefined) expectMentions(detailsOf(found), ...tells);
    });
  }
}
