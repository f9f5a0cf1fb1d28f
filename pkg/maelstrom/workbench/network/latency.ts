/** Message latency distributions. Source: Maelstrom's `net.clj`. */
import type { Random } from '../../../core/random.ts';
import { isClient } from '../../message.ts';

export const LATENCY_DISTRIBUTIONS = ['constant', 'uniform', 'exponential'] as const;

export interface Latency {
  /** The mean latency in milliseconds. */
  readonly mean: number;
  readonly distribution: (typeof LATENCY_DISTRIBUTIONS)[number];
}

/**
 * Samples a message's latency in whole milliseconds. Client messages aren't delayed, because extra latency would hide
 * consistency anomalies. `uniform` picks an integer in [0, 2 * mean). Unlike in Maelstrom, `exponential` allows mean 0.
 */
export function sampleLatency(latency: Latency, src: string, dest: string, random: Random): number {
  const { mean, distribution } = latency;
  if (mean === 0 || isClient(src) || isClient(dest)) return 0;
  switch (distribution) {
    case 'constant':
      return Math.floor(mean);
    case 'uniform':
      return Math.floor(random.uniform(0, 2 * mean));
    case 'exponential':
      return Math.floor(random.exponential(mean));
  }
}
