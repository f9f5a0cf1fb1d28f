/** A `back` notice follows both a join and a restart, so a description of one has to look at the master's records. */
import type { TraceRecord } from './record.ts';

export class Arrivals {
  /** The nodes that joined late, and are still on their first process. */
  readonly #newcomers = new Set<unknown>();

  observe({ kind, id }: TraceRecord): void {
    if (kind === 'joined') this.#newcomers.add(id);
    else if (kind === 'back') this.#newcomers.delete(id);
  }

  verbFor(id: unknown): 'joined' | 'restarted' {
    return this.#newcomers.has(id) ? 'joined' : 'restarted';
  }
}
