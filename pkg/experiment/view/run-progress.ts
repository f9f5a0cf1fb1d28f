/** The phases of a run of any kind, from the first node that joins to the end: as state, and as progress lines. */

import type { TraceRecord } from '../../trace/record.ts';
import type { RunEvent } from '../run-event.ts';
import { count } from '../../core/wording.ts';
import { truncate } from './text.ts';
import { Timeline } from '../../trace/timeline.ts';

/** Tracks the phase of a run and its timeline. Subclasses read the records of their own kind. */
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
      case 'listening':
        break;
    }
  }

  protected abstract record(record: TraceRecord): void;
}

/** The progress lines for a change of phase, which are the same for all kinds. */
export function phaseLines(event: Exclude<RunEvent, { readonly kind: 'record' }>): string[] {
  switch (event.kind) {
    case 'listening':
      return [
        `the master is listening on ${event.ip}:${event.port} and waits for ${count(event.of, 'node')}`,
      ];
    case 'joined':
      return event.count === event.of ? [`${allNodesHave(event.of)} joined`] : [];
    case 'connected':
      return event.count === event.of ? [`${allNodesHave(event.of)} connected to all others`] : [];
    case 'running':
      return ['the experiment begins'];
    case 'ending':
      return [truncate(`the run ended because ${event.cause}`, Infinity)];
  }
}

/** `all 3 nodes have` */
function allNodesHave(nodes: number): string {
  return nodes === 1 ? 'the node has' : `all ${nodes} nodes have`;
}
