/**
 * Model checks broadcast by running the clients' broadcasts under every message ordering. Only the `flood` variant is
 * supported, because the others retransmit on timers and the model checker has no clock.
 */
import { names, quote } from '../../core/wording.ts';
import { LabError } from '../../core/errors.ts';
import { nodeId, type NodeId } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { Explorable } from '../../core/process.ts';
import { Random } from '../../core/random.ts';
import { LoadedNode } from '../../maelstrom/glomers/load/loaded-node.ts';
import type { BroadcastPlan } from '../../maelstrom/glomers/load/plan.ts';
import { isPayload } from '../../algorithms/gossip/rumor.ts';
import { envelope, type Envelope } from '../../maelstrom/node/envelope.ts';
import { exploreStates, type ReachedState } from '../../sim/explore/explorer.ts';
import type { ExploreTask, KindExploration } from '../../experiment/explore.ts';
import { crashCoverage } from '../../experiment/coverage.ts';
import { STORED_EVENTS } from '../../core/stored-phrases.ts';
import { exploredNode } from '../../experiment/explored-node.ts';

const READER = nodeId('c1');

/**
 * Runs the model checker. Crashes aren't injected, because a crash can lose values even if the protocol is correct.
 * @throws {LabError} `ERR_EXPLORE` for variants other than `flood`.
 */
export function* exploreBroadcast({
  config,
  setup: { plan: fullPlan, seed },
  limits,
}: ExploreTask<'broadcast'>): KindExploration {
  if (fullPlan.variant !== 'flood') {
    const message =
      'The model checker supports only the flood broadcast variant, because the others retransmit on timers. ' +
      'Try --set broadcast.variant=flood.';
    throw new LabError('ERR_EXPLORE', message);
  }
  // Drop the planned reads, because we read from each node after every event instead.
  const operations = fullPlan.operations.filter(({ value }) => value !== null);
  const plan = { ...fullPlan, operations };
  const found = yield* exploreStates<Envelope>(
    {
      ids: plan.ids,
      make: (id) => nodeOf(id, plan, Random.fromSeed(seed)),
      crashes: 0,
      canonical: (fact) => fact,
      lasting: () => null,
      check: findViolation,
      describe: ({ from, to, body }) => STORED_EVENTS.delivery(to, JSON.stringify(body.body), from),
    },
    limits,
  );
  const covered = crashCoverage(config, {
    nodes: plan.ids.length,
    requests: operations.length,
    crashes: 0,
    drawn: ['client broadcasts'],
    checks: ['nothing-lost'],
  });
  const doubts =
    operations.length === 0 ? ['No values were broadcast. Raise broadcast.loadMs.'] : [];
  return { ...found, covered, doubts };
}

/** A node's state is its values, which we read after every event. It emits them whenever they change. */
function nodeOf(self: NodeId, plan: BroadcastPlan, random: Random): Explorable<Envelope> {
  const process = new LoadedNode({ self, plan, random: random.fork(`node:${self}`) });
  let count = -1;
  return exploredNode(process, (effects, now) => {
    const values = process
      .step({ kind: 'message', from: READER, body: envelope({ type: 'read', msg_id: 1 }) }, now)
      .flatMap((effect) => (effect.kind === 'send' ? valuesIn(effect.body) : []))
      .toSorted((a, b) => Number(a) - Number(b));
    if (values.length !== count) effects.push({ kind: 'emit', fact: { kind: 'knows', values } });
    count = values.length;
    return values;
  });
}

function valuesIn({ body: { messages } }: Envelope): readonly Json[] {
  return isPayload(messages) && Array.isArray(messages) ? messages.filter(isPayload) : [];
}

/** In a final state, checks that all nodes have the same set of values. */
function findViolation({ outlines, ended }: ReachedState): string | undefined {
  if (!ended) return undefined;
  const known = [...outlines].map(([id, { facts }]) => {
    const last = facts.findLast(({ kind }) => kind === 'knows')?.['values'];
    return { id, values: Array.isArray(last) ? last.filter(isPayload) : [] };
  });
  for (const value of new Set(known.flatMap(({ values }) => values))) {
    const lacking = known.filter(({ values }) => !values.includes(value)).map(({ id }) => id);
    if (lacking.length > 0)
      return `nothing-lost: ${names(lacking)} never received the value ${quote(value)}`;
  }
  return undefined;
}
