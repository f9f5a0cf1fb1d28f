/** State shared by the components of reliable gossip. */
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import type { StepEffects } from './step-effects.ts';
import type { ControlDelay } from './delays.ts';
import type { PeerSet } from './peers.ts';
import type { SeenIds } from './seen.ts';
import type { ReliableSettings } from './settings.ts';
import type { RumorStore, StoredRumor } from './store.ts';

/**
 * Returns the peers that this node should forward a rumor to. Used instead of a broadcast tree.
 * @param from The sender. Undefined at the origin.
 */
export type RumorRoutes = (rumor: StoredRumor, from: NodeId | undefined) => readonly NodeId[];

export interface ReliableContext {
  /** The origin part of this node's rumor IDs. */
  readonly origin: string;
  readonly settings: ReliableSettings;
  readonly random: Random;
  readonly peers: PeerSet;
  readonly effects: StepEffects;
  readonly controlDelay: ControlDelay;
  /** The IDs of the rumors received from other nodes. */
  readonly seen: SeenIds;
  readonly store: RumorStore;
  /** If undefined, the protocol builds broadcast trees. */
  readonly routes: RumorRoutes | undefined;
}
