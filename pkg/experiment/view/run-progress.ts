/** Tracks a run's phases, from the first node joining to the end, and formats them as progress lines. */

import type { TraceRecord } from '../../trace/record.ts';
import type { RunEvent } from '../run-event.ts';
import { count } from '../../core/wording.ts';
import { truncate } from './text.ts';
import { Timeline } from '../../trace/timeline.ts';
import { addressText } from '../../core/ip.ts';

/** Tracks a run's phase and timeline. Subclasses read the kind-specific records. */
export abstract class RunProgress {
  joined = 0;
  connected = 0;
  phase: 'starting' | 'running' | 'ending' = 'starting';
  cause = '';
  protected readonly timeline = new Timeline();

  observe(event: RunEvent): void {
    switch (event.kind) {
      case 'joined':
        this.joined = event.count;
        break;
      case 'connected':
        this.connected = event.count;
        break;
      case 'running':
        this.phase = 'running';
        break;
      case 'record':
        this.timeline.observe(event.record);
        this.record(event.record);
        break;
      case 'ending':
        this.phase = 'ending';
        this.cause = event.cause;
        break;
      case 'simulating':
      case 'refused':
      case 'listening':
        break;
    }
  }

  protected abstract record(record: TraceRecord): void;
}

/** Returns the progress lines for a phase change. They're the same for all experiment kinds. */
export function phaseLines(event: Exclude<RunEvent, { readonly kind: 'record' }>): string[] {
  switch (event.kind) {
    case 'listening':
      return [`Master listening on ${addressText(event)}, waiting for ${count(event.of, 'node')}`];
    case 'joined':
      if (event.count !== event.of)
        return event.absent === undefined
          ? []
          : [`${event.id} joined, waiting for ${event.absent}`];
      return [event.of === 1 ? '1 node joined' : `All ${event.of} nodes joined`];
    case 'refused':
      return [event.cause];
    case 'connected':
      return [];
    case 'running':
      return ['All nodes connected, starting the run'];
    case 'ending':
      return [truncate(`Finished: ${event.cause}`, Infinity)];
    case 'simulating':
      return [
        event.seeds === 'others'
          ? 'Simulating other seeds, to see if the failure can happen without lag'
          : 'Simulating the same seed, to check that lag changed no verdict',
      ];
  }
}
