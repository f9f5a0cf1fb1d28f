/** Planned crashes, which every experiment kind supports. */
import type { NodeId } from './ids.ts';

/** `node` crashes after sending `afterSends` protocol messages. */
export interface CrashPoint {
  readonly node: NodeId;
  /** At least 1. */
  readonly afterSends: number;
}
