/** The options of a node over TCP. */
import type { NodeId } from '../core/ids.ts';
import type { LinkRule } from '../faults/link-rules.ts';
import type { MemberChange } from '../services/api.ts';
import type { NodeInfo } from '../services/node-info.ts';
import type { Services } from '../services/node-services.ts';
import type { ClusterSettings } from './cluster.ts';
import type { ChildNodesOptions } from './child-nodes.ts';

export interface TcpNodeOptions extends ClusterSettings, ChildNodesOptions {
  /** The node's address (port 0 takes a free one), and any data that is kept with it. */
  readonly node: NodeInfo;
  /**
   * A master decides which nodes are dead, as in experiments. So the node keeps dialling unreachable peers, and
   * accepts a replacement process only on request. Default: calls to an unreachable peer fail at once.
   */
  readonly supervised?: boolean;
  /** The fault rules of the link to a peer, requested when the first message is sent to it. */
  readonly rulesTo?: ((to: NodeId) => readonly LinkRule[]) | undefined;
  /** Called when membership, if enabled, learns something about another node. */
  readonly onMember?: ((change: MemberChange) => void) | undefined;
  /** Called when a group's services are created, and with undefined when they are removed. */
  readonly onGroupServices?: ((gid: string, services: Services | undefined) => void) | undefined;
}
