/**
 * Model checking of rumors: mode `spec`, which forwards a rumor at once, under every order of messages. The other
 * modes, membership and averaging depend on timers, and the explorer has no clock.
 */
import { names } from '../../core/wording.ts';
import { LabError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { Event, Explorable, Fact, Process } from '../../core/process.ts';
import { Random } from '../../core/random.ts';
import { fanOutOf } from '../../algorithms/gossip/fan-out.ts';
import { GossipProcess } from '../../algorithms/gossip/node/gossip-node.ts';
import type { GossipNodeMessage } from '../../algorithms/gossip/node/message.ts';
import type { GossipPlan } from '../../algorithms/gossip/plan.ts';
import { exploreStates, type ReachedState } from '../../sim/explore/explorer.ts';
import { exploredTraceOf } from '../../experiment/explored-trace.ts';
import type { ExploreTask, KindExploration } from '../../experiment/explore.ts';
import { crashCoverage, faultsAskedBy } from '../../experiment/coverage.ts';
import { checkExactlyOnce } from './checks/delivery.ts';
import { GossipHistory } from './checks/history.ts';
import { spreadsOf } from './checks/rumor-spread.ts';
import { STORED_EVENTS } from '../../core/stored-phrases.ts';

/**
 * Lets as many nodes crash as the experiment does, at any moment.
 * @throws {LabError} `ERR_EXPLORE` if the experiment is a crowd or needs a clock.
 */
export function* exploreGossip({
  config,
  setup: { plan: fullPlan, seed },
  bounds,
  limits,
}: ExploreTask<'gossip'>): KindExploration {
  const { rumors, membership, averaging, ids, crowd } = fullPlan;
  if (crowd !== undefined) {
    const message = `${crowd.nodes} nodes have too many orders of messages; try --set nodes.count=3`;
    throw new LabError('ERR_EXPLORE', message);
  }
  if (rumors?.mode !== 'spec' || membership !== undefined || averaging !== undefined) {
    const message =
      'of gossip, only rumors in gossip.mode: spec can be explored, as everything else depends on time; ' +
      'try --set gossip.mode=spec, without membership and averaging';
    throw new LabError('ERR_EXPLORE', message);
  }
  // The payloads are never read.
  const plan = { ...fullPlan, rumors: { ...rumors, bytes: 0 } };
  const sendsToAll = fanOutOf(rumors.fanOut, ids.length) >= ids.length - 1;
  // On a graph, crashes can disconnect the live nodes, and then no protocol could reach all of them.
  const isOnGraph = config.gossip?.topology !== undefined && config.gossip.topology !== 'complete';
  const reachesAll = sendsToAll && !isOnGraph;
  const crashes = bounds.crashes ?? Math.max(plan.crashes.length, faultsAskedBy(config).crashes);
  const found = yield* exploreStates<GossipNodeMessage>(
    {
      ids,
      make: (id) => new ExploredNode(id, plan, Random.fromSeed(seed)),
      crashes,
      canonical: (fact) => fact,
      lasting: ({ kind, id }) => ({ kind, id: id ?? null }),
      check: (reached) => findViolation(plan, reached, reachesAll),
      describe: ({ from, to, body: { kind, body } }) =>
        STORED_EVENTS.delivery(to, `${kind} ${'id' in body ? body.id : ''}`, from),
    },
    limits,
  );
  const checks = ['exactly-once', ...(reachesAll ? ['coverage'] : [])];
  const chance = `Nodes tell a rumor to random peers, and only the choices of this seed were tried; set gossip.fanOut to ${ids.length - 1}.`;
  return {
    ...found,
    covered: crashCoverage(config, { nodes: ids.length, crashes, checks }),
    doubts: [
      ...(sendsToAll ? [] : [chance]),
      ...(isOnGraph ? ["The checker doesn't check coverage on a graph. Use sim for that."] : []),
    ],
  };
}

/** A node whose relevant state, the rumors that it has, is tracked from the facts that it emits. */
class ExploredNode implements Explorable<GossipNodeMessage> {
  readonly #process: Process<GossipNodeMessage>;
  readonly #knows = new Set<string>();
  /** The events that arrived before `start`. */
  readonly #earlyEvents: string[] = [];
  #started = false;

  constructor(self: NodeId, plan: GossipPlan, random: Random) {
    const own = random.fork(`node:${self}`);
    this.#process = new GossipProcess({ self, plan, random: own, restarted: false });
  }

  step(event: Event<GossipNodeMessage>, now: Parameters<GossipProcess['step']>[1]) {
    if (event.kind === 'start') this.#started = true;
    else if (!this.#started) this.#earlyEvents.push(JSON.stringify(event));
    const effects = this.#process.step(event, now);
    for (const effect of effects) if (effect.kind === 'emit') this.#learn(effect.fact);
    return effects;
  }

  view() {
    return this.#process.view();
  }

  fingerprint(): Json {
    return {
      started: this.#started,
      early: this.#started ? [] : this.#earlyEvents,
      knows: [...this.#knows].toSorted(),
    };
  }

  #learn({ kind, id }: Fact): void {
    if (kind === 'publish' || kind === 'deliver') this.#knows.add(JSON.stringify(id));
  }
}

/**
 * Checks `exactly-once` in every state. If each node sends to all others, also checks that in a final state all living
 * nodes have every rumor that any of them has.
 */
function findViolation(
  plan: GossipPlan,
  reached: ReachedState,
  sendsToAll: boolean,
): string | undefined {
  const history = GossipHistory.of(plan, exploredTraceOf(reached));
  const { verdict, detail } = checkExactlyOnce(history);
  if (verdict === 'fail') return `exactly-once: ${detail}`;
  if (!reached.ended || !sendsToAll) return undefined;
  const isAlive = (id: NodeId): boolean => reached.outlines.get(id)?.afterSends === undefined;
  const lost = spreadsOf(history).find(
    ({ origin, delivered, missed }) =>
      missed.length > 0 && [origin, ...delivered.keys()].some(isAlive),
  );
  return lost === undefined ? undefined : `coverage: ${names(lost.missed)} never heard ${lost.id}`;
}
