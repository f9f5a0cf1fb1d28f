/** Loads and simulates experiments that are given as the fields of a file. */
import { loadConfig } from '../../../pkg/config/load.ts';
import { simulateResult } from './simulate-result.ts';

export const INPUTS = { uniform: { min: 0, max: 1 } };

export function configOf(fields: object, sets: readonly string[] = []) {
  const text = JSON.stringify({ engine: 'sim', ...fields });
  return loadConfig({ file: 'x.yaml', text, overrides: { sets } });
}

export function simulate(fields: object, seed = 1, sets: readonly string[] = []) {
  return simulateResult(configOf(fields, sets), seed);
}

export function rumorOf(count: number, gossip: object, more: object = {}): object {
  return {
    experiment: 'gossip',
    nodes: { count },
    gossip: { messages: { count: 1 }, ...gossip },
    ...more,
  };
}
