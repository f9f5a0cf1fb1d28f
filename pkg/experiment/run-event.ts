/** The events by which a run reports its progress to observers, such as the view on the terminal. */
import type { NodeId } from '../core/ids.ts';
import type { TraceRecord } from '../trace/record.ts';

export type RunEvent =
  | { readonly kind: 'listening'; readonly ip: string; readonly port: number; readonly of: number }
  | { readonly kind: 'joined'; readonly id: NodeId; readonly count: number; readonly of: number }
  | { readonly kind: 'connected'; readonly id: NodeId; readonly count: number; readonly of: number }
  | { readonly kind: 'running' }
  /** One event per trace record, in order of arrival. A record's time is that of its writer's clock. */
  | { readonly kind: 'record'; readonly record: TraceRecord }
  | { readonly kind: 'ending'; readonly cause: string };

export type RunObserver = (event: RunEvent) => void;
