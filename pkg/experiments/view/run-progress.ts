/** The phases of a run of any kind, from the first node that joins to the end: as state, and as progress lines. */
import type { TraceRecord } from '../../trace/record.ts';
import type { RunEvent } from '../run-event.ts';
import { DeadNodes } from './dead-nodes.ts';

/** Tracks the phase of a run and its dead nodes. Subclasses read the records of their own kind. */
export abstract class RunProgress {
  joined = 0;
  connected = 0;
  phase: 'starting' | 'running' | 'ending' = 'starting';
  cause = '';
  protected readonly dead = new DeadNodes();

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
        this.dead.observe(event.record);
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
