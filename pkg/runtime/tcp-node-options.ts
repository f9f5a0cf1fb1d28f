/** The options for `TcpNode`. */
import type { NodeId } from '../core/ids.ts';
import type { LinkRule } from '../faults/link-rules.ts';
import type { MemberChange } from '../services/api.ts';
import type { NodeInfo } from '../services/node-info.ts';
import type { Services } from '../services/node-services.ts';
import type { ClusterSettings } from './cluster.ts';
import type { ChildNodesOptions } from './child-nodes.ts';
import type { Log } from './log.ts';

export interface TcpNodeOptions extends ClusterSettings, ChildNodesOptions {
  /** The node's address, plus any data stored with it. Port 0 picks any free port. */
  readonly node: NodeInfo;
  readonly log: Log;
  /**
   * Whether a master decides which nodes have crashed, as in experiments. If so, the node keeps dialing unreachable
   * peers, and accepts a replacement process only when told to. By default, calls to unreachable peers fail
   * immediately.
   */
  readonly supervised?: boolean;
  /** Returns the fault rules for the link to a peer. Called when the first message is sent to that peer. */
  readonly rulesTo?: ((to: NodeId) => readonly LinkRule[]) | undefined;
  /** Called when this node's view of another node changes. Requires `membership`. */
  readonly onMember?: ((change: MemberChange) => void) | undefined;
  /** Called when a group's services are created, and with undefined when they are removed. */
  readonly onGroupServices?: ((gid: string, services: Services | undefined) => void) | undefined;
}
