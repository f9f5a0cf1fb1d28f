/** State shared by the components of the membership protocol. */
import type { LocalHealth } from './local-health.ts';
import type { MemberTable } from './members.ts';
import type { MembershipEffects } from './effects.ts';
import type { MembershipSettings } from './settings.ts';
import type { NewsQueue } from './news-queue.ts';
import type { NodeId } from '../../core/ids.ts';
import type { ProbeOrder } from './probe-order.ts';
import type { Random } from '../../core/random.ts';
import type { Suspicion } from './suspicion.ts';

export interface MembershipContext {
  readonly effects: MembershipEffects;
  readonly settings: MembershipSettings;
  readonly members: MemberTable;
  readonly news: NewsQueue;
  readonly suspicions: Map<NodeId, Suspicion>;
  readonly probeOrder: ProbeOrder;
  readonly health: LocalHealth;
  /** A separate random stream for each component. */
  readonly random: Random;
}
