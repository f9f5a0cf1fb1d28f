/** Turns the probes in `test/fixtures/fault-model/probes.mjs` into experiments with a check named `probe`. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { REPO_ROOT } from '../repository.ts';
import type { InlineFields } from './inline-protocol.ts';

export interface Probe {
  readonly protocol: () => object;
  readonly n?: number;
  readonly f?: number;
  readonly forMs?: number | null;
  readonly requests?: readonly object[];
  readonly network?: object;
  readonly settings?: object;
  readonly faults?: { readonly random?: object; readonly liars?: { readonly strategy?: string } };
  /** The model checker's limits on faults. */
  readonly bounds?: object;
}

export const { PROBES }: { PROBES: Readonly<Record<string, Probe>> } = await import(
  pathToFileURL(join(REPO_ROOT, 'test/fixtures/fault-model/probes.mjs')).href
);

/** The model checker has no traffic counts, but without loss, the receivers' counts are the same. */
export const probeSource = ({ protocol }: Probe): string => `
const sent = (run) => run.settings.isSim ? run.traffic.sent : run.nodes.reduce((sum, { state }) => sum + (state?.got ?? 0), 0);
const crashed = (run) => !run.living.some(({ id }) => id === 'n1') &&
  !(run.settings.isSim && run.faults.some(({ kind, nodes }) => kind === 'restart' && nodes.includes('n1')));
const { seen, ...handlers } = (${String(protocol)})();
export default {
  state: () => ({ seen: false, got: 0 }),
  ...(seen ? { checks: { probe: (run) => !seen(run) } } : { invariants: { probe: ({ nodes }) => !nodes.some(({ state }) => state.seen) } }),
  ...handlers,
};`;

export function probeFields(probe: Probe, tool: 'sim' | 'explore'): InlineFields {
  const { n = 3, f = 0, forMs = 1000, requests, network, faults = {} } = probe;
  const settings = { ...probe.settings, isSim: tool === 'sim' };
  return {
    protocol: { f, twice: false, settings, ...(forMs && { forMs }), ...(requests && { requests }) },
    nodes: { inputs: Array.from({ length: n }, (_, i) => 10 * (i + 1)) },
    network: { delayMs: { min: 1, max: 20 }, ...network },
    faults,
  };
}
