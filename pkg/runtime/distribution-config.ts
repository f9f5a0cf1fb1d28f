/** The configuration that a program gives to the node that it starts. */
import type { SecurityMode } from '../net/security-mode.ts';
import type { MemberChange, Server } from '../services/api.ts';
import type { NodeInfo } from '../services/node-info.ts';
import type { LinkLimits } from './cluster.ts';
import type { Log } from './log.ts';

/** The configuration of a node. Any other fields are kept with the node as data. */
export interface DistributionConfig extends NodeInfo {
  /** Runs when the node listens, before the callback of `start`. */
  readonly onStart?: (server: Server) => unknown;
  /**
   * Known only to the nodes that may talk to each other. Default: random, so that only nodes which
   * this one spawns know it.
   */
  readonly secret?: string;
  readonly security?: {
    /**
     * Default: `tls` for a node that listens beyond this machine, and `auth` on loopback addresses.
     * `off` is allowed only on loopback.
     */
    readonly mode?: SecurityMode;
    /** Whether functions may be sent as source. Default: true, but never with `off`. */
    readonly shippedCode?: boolean;
  };
  /** The default timeout of calls. Default: 5,000. */
  readonly timeoutMs?: number;
  readonly limits?: Partial<LinkLimits>;
  /**
   * Whether the nodes find out which of them are alive, and update their groups. Must be the same
   * for all nodes that know each other. Default: true.
   */
  readonly membership?: boolean;
  /** Called when this node's view of another node changes. */
  readonly onMember?: (change: MemberChange) => void;
  /**
   * The command that starts a program on another machine, such as `ssh {host}`. It must contain `{host}`.
   * `status.spawn` uses it for nodes that have a `host`. Default: all nodes are started on this machine.
   */
  readonly launch?: unknown;
  /** Default: warnings and errors, as JSON lines on stderr. */
  readonly log?: Log;
}
