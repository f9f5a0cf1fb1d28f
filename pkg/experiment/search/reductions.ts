/**
 * The shrinking steps shared by all experiment kinds: fewer and simpler faults, fewer nodes, a smaller f, fewer and
 * smaller schedule entries, and different seeds.
 */
import { nodeIds, byzantineIds, kindSetting } from '../schema/nodes.ts';
import { delayBounds, usedDelays } from '../delays.ts';
import type { CommonExperiment, Experiment, KindName } from '../experiment.ts';
import { restrictToNodes, nodesOfEntry } from './subset.ts';
import type { ScheduleEntry } from '../schema/schedule-entry.ts';
import type { Reduction } from './kind-search.ts';

/**
 * Returns all of a kind's reductions, in the order in which they're tried.
 * @param own The reductions for the kind's own sections.
 * @param nodesMin The size of the smallest cluster to try.
 */
export function reductionsWith<K extends KindName>(
  own: readonly Reduction<K>[],
  nodesMin = 1,
): readonly Reduction<K>[] {
  return [
    withOtherSeeds((config) => fewerNodes(config, nodesMin)),
    smallerF,
    withOtherSeeds(fewerEntries),
    withOtherSeeds(fewerFaults),
    withOtherSeeds(simplerLinks),
    ...own,
    withOtherSeeds(earlierCrashes),
    smallerEntries,
    withoutHold,
    smallerSeed,
  ];
}

/** Lets the run end as soon as its work is done. */
function* withoutHold<C extends Pick<Experiment, 'master'>>(config: C): Generator<C, void> {
  const { holdMs, ...master } = config.master;
  if (holdMs !== undefined) yield { ...config, master };
}

/** Removes Byzantine faults and crashes, one at a time. */
function fewerFaults<C extends CommonExperiment>(config: C): Iterable<C>;
function* fewerFaults(config: CommonExperiment): Generator<object, void> {
  const { faults } = config;
  const { liars, plan = [] } = faults;
  if (faults.plan?.length === 0 && (faults.crash?.probability ?? 0) === 0) {
    const { plan: _, liars: __, ...others } = config.faults;
    yield { ...config, faults: { ...others, ...(liars === undefined ? {} : { liars }) } };
  }
  for (const [index] of plan.entries()) {
    yield { ...config, faults: { ...config.faults, plan: plan.toSpliced(index, 1) } };
  }
  if (liars === undefined) return;
  const ids = byzantineIds(config);
  for (const [index] of ids.entries()) {
    const { liars: _, ...honest } = config.faults;
    const nodes = ids.toSpliced(index, 1);
    yield {
      ...config,
      faults: nodes.length === 0 ? honest : { ...config.faults, liars: { ...liars, nodes } },
    };
  }
}

/** Turns off link faults one at a time, then tries shorter and constant delays. */
function* simplerLinks<C extends CommonExperiment>(config: C): Generator<C, void> {
  const { network } = config;
  const { delayMs, loss, duplicate, reorder } = network;
  if (loss > 0) yield { ...config, network: { ...network, loss: 0 } };
  if (duplicate > 0) yield { ...config, network: { ...network, duplicate: 0 } };
  if (reorder > 0) yield { ...config, network: { ...network, reorder: 0 } };
  if (delayMs === 0) return;
  yield { ...config, network: { ...network, delayMs: 0 } };
  if (typeof delayMs === 'number') return;
  const typical = 'mean' in delayMs ? delayMs.mean : delayBounds(usedDelays(config)).max;
  yield { ...config, network: { ...network, delayMs: typical } };
  if ('min' in delayMs && delayMs.max > 10) {
    yield { ...config, network: { ...network, delayMs: { min: 0, max: 10 } } };
  }
  if ('regions' in delayMs && delayMs.jitter > 0) {
    yield { ...config, network: { ...network, delayMs: { ...delayMs, jitter: 0 } } };
  }
}

/** Makes crashes happen after fewer sends. */
function* earlierCrashes<C extends CommonExperiment>(config: C): Generator<C, void> {
  const { faults } = config;
  const { plan = [] } = faults;
  for (const [index, { node, afterSends }] of plan.entries()) {
    for (const fewer of [1, Math.floor(afterSends / 2), afterSends - 1]) {
      if (fewer < 1 || fewer >= afterSends) continue;
      yield {
        ...config,
        faults: { ...faults, plan: plan.with(index, { node, afterSends: fewer }) },
      };
    }
  }
}

/** Removes half the nodes, then a quarter, and so on down to a single node. Also tries each result with a lower f. */
function* fewerNodes<C extends CommonExperiment>(config: C, nodesMin: number): Generator<C, void> {
  const ids = nodeIds(config);
  const f = kindSetting(config, 'f') ?? 0;
  for (let size = Math.floor(ids.length / 2); size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < ids.length; from += size) {
      const keep = new Set(ids.toSpliced(from, size));
      if (keep.size < nodesMin) continue;
      for (let less = 0; less <= Math.min(f, size); less++)
        yield restrictToNodes(config, keep, f - less);
    }
  }
}

/** Lowers f without removing any nodes. */
function* smallerF<C extends CommonExperiment>(config: C): Generator<C, void> {
  const keep = new Set(nodeIds(config));
  const current = kindSetting(config, 'f') ?? 0;
  for (let f = 0; f < current; f++) yield restrictToNodes(config, keep, f);
}

/**
 * Tries removing all schedule entries, then half of them, then a quarter, and so on down to a single entry. Joins stay,
 * because a newcomer without its join would be a founder. They're removed along with their nodes.
 */
function* fewerEntries<C extends CommonExperiment>(config: C): Generator<C, void> {
  const { schedule } = config.faults;
  const places = [...schedule.keys()].filter((place) => schedule[place]?.fault !== 'join');
  for (let size = places.length; size >= 1; size = Math.floor(size / 2)) {
    for (let from = 0; from < places.length; from += size) {
      const removed = new Set(places.slice(from, from + size));
      yield withSchedule(
        config,
        schedule.filter((_, place) => !removed.has(place)),
      );
    }
  }
}

/** Removes one node from a schedule entry, or halves the entry's duration. */
function* smallerEntries<C extends CommonExperiment>(config: C): Generator<C, void> {
  const { schedule } = config.faults;
  for (const [index, entry] of schedule.entries()) {
    const ids = nodesOfEntry(entry);
    for (const [place] of ids.entries()) {
      if (ids.length === 1 || entry.fault === 'join') break;
      yield withSchedule(
        config,
        schedule.with(index, { ...entry, nodes: ids.toSpliced(place, 1) }),
      );
    }
    if (!('forMs' in entry) || entry.forMs === undefined || entry.forMs < 2) continue;
    const forMs = Math.floor(entry.forMs / 2);
    yield withSchedule(config, schedule.with(index, { ...entry, forMs }));
  }
}

function withSchedule<C extends CommonExperiment>(
  config: C,
  schedule: readonly ScheduleEntry[],
): C {
  return { ...config, faults: { ...config.faults, schedule } };
}

/** Extra seeds to try with each candidate, because the failure may depend on a particular message order. */
const OTHER_SEEDS = [1, 2, 3, 4, 5] as const;

/** Extends a reduction so that each of its candidates is also tried with other seeds. */
export function withOtherSeeds<C extends CommonExperiment>(
  reduce: (config: C) => Iterable<C>,
): (config: C) => Iterable<C> {
  return function* (config) {
    for (const candidate of reduce(config)) {
      yield candidate;
      for (const seed of OTHER_SEEDS) yield { ...candidate, seed };
    }
  };
}

/** Tries seeds that are easy to remember. */
function* smallerSeed<C extends CommonExperiment>(config: C): Generator<C, void> {
  for (let seed = 1; seed < Math.min(10, config.seed ?? 10); seed++) yield { ...config, seed };
}
