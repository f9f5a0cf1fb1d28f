/** The metrics that range from 0 to 1. */
import type { Summary } from '../../lab/sweep/stats.ts';

export const SHARES: ReadonlySet<string> = new Set([
  'passed',
  'coverage',
  'presentCoverage',
  'all',
  'truncated',
  'stillSending',
]);

/** Ends a share's confidence interval at 1. */
export function withinShare(metric: string, summary: Summary | null | undefined): typeof summary {
  if (!SHARES.has(metric) || typeof summary?.high !== 'number') return summary;
  return { ...summary, high: Math.min(summary.high, Math.max(1, summary.mean ?? 1)) };
}
