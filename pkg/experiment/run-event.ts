/** The progress events that a run sends to observers, such as the terminal view. */
import type { NodeId } from '../core/ids.ts';
import type { TraceRecord } from '../trace/record.ts';

export type RunEvent =
  | { readonly kind: 'listening'; readonly ip: string; readonly port: number; readonly of: number }
  /** If the nodes are started by hand, `absent` names those that haven't joined yet. */
  | {
      readonly kind: 'joined';
      readonly absent?: string;
      readonly id: NodeId;
      readonly count: number;
      readonly of: number;
    }
  | { readonly kind: 'connected'; readonly id: NodeId; readonly count: number; readonly of: number }
  | { readonly kind: 'refused'; readonly cause: string }
  | { readonly kind: 'running' }
  /** One event per trace record, in arrival order. Each record is timestamped by its writer's clock. */
  | { readonly kind: 'record'; readonly record: TraceRecord }
  | { readonly kind: 'ending'; readonly cause: string }
  /** A TCP run has ended, and is being simulated too. */
  | { readonly kind: 'simulating'; readonly seeds?: 'others' };

export type RunObserver = (event: RunEvent) => void;
