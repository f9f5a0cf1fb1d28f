/** Setup and assertions for testing reliable gossip with `GossipRig`. */
import { expect } from 'chai';
import type { NodeId } from '../../../pkg/core/ids.ts';
import type { Random } from '../../../pkg/core/random.ts';
import {
  ReliableGossip,
  parseReliableMessage,
  type ReliableMessage,
  type ReliableOptions,
} from '../../../pkg/algorithms/gossip/reliable/reliable.ts';
import type { RumorId } from '../../../pkg/algorithms/gossip/rumor.ts';
import { GossipRig, type GossipRigOptions } from './gossip.ts';
import type { ReliableSettings } from '../../../pkg/algorithms/gossip/reliable/settings.ts';

type Rig = GossipRig<ReliableMessage>;
type RigOptions = Partial<GossipRigOptions<ReliableMessage>> & {
  readonly settings?: Partial<ReliableSettings>;
  readonly overlay?: ReliableOptions['overlay'];
};

export function reliableRig(
  seed: number,
  { settings = {}, overlay, ...options }: RigOptions = {},
): Rig {
  return new GossipRig<ReliableMessage>({
    n: 10,
    seed,
    parse: parseReliableMessage,
    make: (gossip) => new ReliableGossip({ ...gossip, settings, overlay }),
    ...options,
  });
}

export function pick<T>(random: Random, items: readonly T[]): T {
  const item = items[random.integer(items.length)];
  if (item === undefined) throw new Error('nothing to pick from');
  return item;
}

/** Publishes six rumors from random nodes, at random times within half a second. */
export function publishSome(
  rig: Rig,
  random: Random,
  from: readonly NodeId[] = rig.ids,
): RumorId[] {
  const rumors: RumorId[] = [];
  for (let i = 0; i < 6; i++) {
    rumors.push(rig.publish(pick(random, from), { news: i }));
    rig.runFor(random.uniform(0, 80));
  }
  return rumors;
}

/** Asserts that every node in `by` has the rumor, and that no node delivered it twice. */
export function expectDeliveredOnce(rig: Rig, rumor: RumorId, by: readonly NodeId[]): void {
  const heard = rig.whoDelivered(rumor);
  expect(heard.length, `${rumor}: deliveries`).to.equal(new Set(heard).size);
  const origin = rig.of('publish', rumor)[0]?.node;
  const owed = by.filter((id) => id !== origin);
  expect(
    owed.filter((id) => !heard.includes(id)),
    `${rumor}: who lacks it`,
  ).to.deep.equal([]);
}

/** Asserts that the origin reports the rumor as complete exactly once, and only after every node in `by` has it. */
export function expectComplete(rig: Rig, rumor: RumorId, by: readonly NodeId[]): void {
  expect(rig.of('complete', rumor).length, `${rumor}: complete`).to.equal(1);
  expectNoEarlyCompletion(rig, rumor, by);
}

export function expectNoEarlyCompletion(rig: Rig, rumor: RumorId, by: readonly NodeId[]): void {
  const origin = rig.of('publish', rumor)[0]?.node;
  const lacking = new Set(by.filter((id) => id !== origin));
  for (const { node, fact } of rig.about(rumor)) {
    if (fact.kind === 'deliver') lacking.delete(node);
    if (fact.kind === 'complete') expect([...lacking], `${rumor}: too soon`).to.deep.equal([]);
  }
}

/** Returns a function that reports how many rumor copies were sent per delivery since it was last called. */
export function copiesPerDelivery(rig: Rig): () => number {
  const now = (): [number, number] => [rig.count('rumor'), rig.counted.get('deliver') ?? 0];
  let [copies, deliveries] = now();
  return () => {
    const [before, heard] = [copies, deliveries];
    [copies, deliveries] = now();
    return (copies - before) / (deliveries - heard);
  };
}

/** Publishes `count` rumors from one node, `everyMs` apart. */
export function publishMany(rig: Rig, from: NodeId, count: number, everyMs = 50): void {
  for (let i = 0; i < count; i++) {
    rig.publish(from, i);
    rig.runFor(everyMs);
  }
}
