/** Over TCP, a node joins only once its process is ready. Two cores need about a second to get 24 of them ready. */
import { duration } from '../../core/rounding.ts';
import { namesOrCount } from '../../experiment/view/fault-text.ts';
import { RACE_MS } from '../../trace/run-lag.ts';
import type { Timeline } from '../../trace/timeline.ts';

export function lateJoinWarnings(timeline: Timeline): readonly string[] {
  const late = timeline.scheduled
    .filter(({ action }) => action.kind === 'join')
    .flatMap(({ nodes, from }) => nodes.map((id) => ({ id, ms: timeline.joinedAt(id) - from })))
    .filter(({ ms }) => ms > RACE_MS && ms < Infinity);
  if (late.length === 0) return [];
  const ms = duration(Math.round(Math.max(...late.map((it) => it.ms))));
  return [
    `${namesOrCount(late.map(({ id }) => id))} joined ${late.length > 1 ? 'up to ' : ''}${ms} late, because a process takes time to start, and slows down the others. That affects the measured times. For exact joins, use --engine sim.`,
  ];
}
