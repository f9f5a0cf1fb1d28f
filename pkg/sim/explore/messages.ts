/** How the model checker represents process events. */
import type { NodeId } from '../../core/ids.ts';

/** Events are encoded as numbers: -1 is `start`, messages count up from 0, and timers count down from -2. */
export const START = -1;

export interface ExploredMessage<M> {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly body: M;
}
