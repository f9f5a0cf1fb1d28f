/** The state that the parts of reliable gossip share. */
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import type { StepEffects } from './step-effects.ts';
import type { ControlDelay } from './delays.ts';
import type { PeerSet } from './peers.ts';
import type { SeenIds } from './seen.ts';
import type { ReliableSettings } from './settings.ts';
import type { RumorStore, StoredRumor } from './store.ts';

/**
 * The peers to which this node forwards a rumor, instead of a tree.
 * @param from The sender; absent at the origin.
 */
export type RumorRoutes = (rumor: StoredRumor, from: NodeId | undefined) => readonly NodeId[];

export interface ReliableContext {
  /** The origin in the ids of this node's own rumors. */
  readonly origin: string;
  readonly settings: ReliableSettings;
  readonly random: Random;
  readonly peers: PeerSet;
  readonly effects: StepEffects;
  readonly controlDelay: ControlDelay;
  /** The rumors received from others. */
  readonly seen: SeenIds;
  readonly store: RumorStore;
  /** Absent: the protocol builds trees. */
  readonly routes: RumorRoutes | undefined;
}
