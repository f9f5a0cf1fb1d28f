/** Builds the result of a large-scale simulation, which has too many nodes to list individually. */
import { fanOutOf } from '../../../algorithms/gossip/fan-out.ts';
import {
  meanAndMax,
  durationQuantiles,
  type GossipMeasures,
  type RumorMeasures,
  NO_COVERAGE,
  unstartedField,
  withResidue,
} from '../checks/measures.ts';
import type { KindReport } from '../../../experiment/common-result.ts';
import type { GossipResult, LargeScaleRumorResult } from '../result-format.ts';
import { judgeLargeScale } from './checks.ts';
import {
  largeScaleAverages,
  largeScaleReach,
  largeScaleTheory,
  graphRumors,
  wasLargeScaleSpreading,
  largeScaleLimit,
} from './measures.ts';
import type { LargeScaleHistory, LargeScaleRumor } from './history.ts';
import { totalReach } from '../checks/graph-coverage.ts';
import type { RumorsPlan } from '../../../algorithms/gossip/plan.ts';
import { isRoundBased } from '../../../algorithms/gossip/mongering/settings.ts';
import { costOf, reportsStops } from '../checks/rumor-cost.ts';

export function reportLargeScale(history: LargeScaleHistory): KindReport<GossipResult> {
  const { crowd, living, rumors, held, traffic, plan, emitted } = history;
  return {
    experiment: 'gossip',
    ...judgeLargeScale(history),
    nodes: [],
    rumors: [],
    crowd: {
      nodes: crowd.nodes,
      crashed: crowd.nodes - living,
      ...(history.crashes.length > 0 && { crashes: history.crashes }),
      ...(plan.rumors === undefined ? {} : { rumors: [...rumors.values()].map(rumorResult) }),
      ...(held === undefined ? {} : { averages: held.quantiles }),
      ...(emitted && {
        emitted: { facts: emitted.facts, others: emitted.others, logs: emitted.logs },
      }),
    },
    measures: largeScaleMeasures(history),
    traffic: {
      sent: traffic?.sent ?? 0,
      received: traffic?.received ?? 0,
      bytes: null,
      lostToCrash: traffic?.lostToCrash ?? 0,
      droppedByFault: traffic?.droppedByFault ?? 0,
      lostToSevered: 0,
      duplicatedByFault: 0,
      late: 0,
      early: 0,
      duplicate: 0,
      byKind: traffic?.byKind ?? {},
    },
    faults: [],
  };
}

export function largeScaleMeasures(history: LargeScaleHistory): GossipMeasures {
  const { rumors } = history.plan;
  const averaging = largeScaleAverages(history);
  return {
    ...(rumors === undefined ? {} : { rumors: rumorMeasures(history, rumors) }),
    ...(averaging === undefined ? {} : { averaging }),
  };
}

function rumorMeasures(history: LargeScaleHistory, plan: RumorsPlan): RumorMeasures {
  const { crowd, traffic } = history;
  const tallies = [...history.rumors.values()];
  const rumors = tallies.map(rumorResult);
  const deliveries = rumors.reduce((sum, { delivered }) => sum + delivered, 0);
  const payloads = traffic?.byKind['rumor'] ?? 0;
  const limit = largeScaleLimit(history);
  const isEverywhere = tallies.every(
    ({ missed, copiesUntilLast }) => missed === 0 && copiesUntilLast !== undefined,
  );
  const isTimed = crowd.latencyMs !== undefined;
  const last = isTimed
    ? tallies.map(({ hopsMax = 0 }) => hopsMax)
    : rumors.map(({ steps }) => steps.max);
  return {
    rumors: rumors.length,
    ...unstartedField(plan, rumors.length),
    fanOut: isRoundBased(plan.mode)
      ? (plan.peersPerRound ?? 1)
      : fanOutOf(plan.fanOut, crowd.nodes),
    ...withResidue(
      rumors.length === 0 || history.living === 0 ? NO_COVERAGE : largeScaleReach(history),
    ),
    ...(limit && { truncated: true, truncatedBy: limit }),
    ...(isRoundBased(plan.mode) && {
      rounds:
        meanAndMax(rumors.flatMap(({ delivered, steps }) => (delivered > 0 ? steps.max : [])))
          ?.mean ?? null,
      meanDeliveryRound:
        deliveries === 0
          ? null
          : tallies
              .flatMap(({ steps }) => steps)
              .reduce((sum, { step, heard }) => sum + step * heard, 0) / deliveries,
    }),
    ...costOf(plan, {
      deliveries,
      payloads,
      control: (traffic?.sent ?? 0) - payloads,
      untilAllKnew: isEverywhere
        ? tallies.reduce((sum, it) => sum + (it.copiesUntilLast ?? 0), 0)
        : undefined,
      isStillSending:
        wasLargeScaleSpreading(history) ||
        (reportsStops(plan) && tallies.some(({ telling = 0 }) => telling > 0)),
    }),
    lastHop: plan.mode === 'spec' || isTimed ? meanAndMax(last) : null,
    // Report no delivery time for `spec` without delays, because its hops then take no time.
    lastDeliveryMs:
      plan.mode === 'spec' && !isTimed
        ? null
        : durationQuantiles(tallies.flatMap(lastDeliveryDelay)),
    completeMs: null,
    theory: largeScaleTheory(history) ?? null,
    ...(plan.topology !== undefined && { graph: totalReach(graphRumors(history)) }),
  };
}

/** The time from the start of a rumor to the last step in which a node received it. */
function lastDeliveryDelay({ steps: [first, ...others], lastMs }: LargeScaleRumor): number[] {
  const last = others.findLast(({ heard }) => heard > 0);
  return first === undefined || last === undefined ? [] : [lastMs ?? last.at - first.at];
}

function rumorResult({ id, steps, missed, lastStep }: LargeScaleRumor): LargeScaleRumorResult {
  const byStep = steps.slice(1).map(({ heard }) => heard);
  while (byStep.at(-1) === 0) byStep.pop();
  const delivered = byStep.reduce((sum, heard) => sum + heard, 0);
  const stepQuantile = (share: number): number => {
    let heard = 0;
    const index = 1 + byStep.findIndex((more) => (heard += more) >= share * delivered);
    return Math.min(steps[index]?.step ?? 0, lastStep ?? Infinity);
  };
  return {
    id,
    atMs: steps[0]?.at ?? 0,
    delivered,
    missed,
    steps: { p50: stepQuantile(0.5), p99: stepQuantile(0.99), max: stepQuantile(1) },
    byStep,
  };
}
