/** Creates the `TcpNode` that the master uses to communicate with the experiment's nodes. */
import { MASTER, type NodeId } from '../../core/ids.ts';
import type { Hosts } from '../../runtime/hosts/hosts.ts';
import { NODE_PROGRAM } from '../../runtime/program.ts';
import { TcpNode } from '../../runtime/tcp-node.ts';
import type { NodeInfo } from '../../services/node-info.ts';
import { asNodeId } from '../../wire/schema.ts';
import type { NodeEvents } from './environment.ts';
import { filesOf, type MasterOptions } from './options.ts';

/** @returns a node that isn't listening yet. */
export function createNetworkNode(
  options: MasterOptions,
  hosts: Hosts | undefined,
  events: NodeEvents,
): TcpNode {
  const { ip, listen, port, run, secret, security, setup, limits, log } = options;
  const node = new TcpNode({
    node: { ip, port, id: MASTER, ...(listen === undefined ? {} : { listen }) },
    hosts,
    run,
    secret,
    security,
    // Don't accept code over the network, because experiment nodes already have all the code they need.
    shippedCode: false,
    // Disable the membership service, because the master decides which nodes are dead.
    membership: false,
    timeoutMs: setup.joinMs,
    limits,
    log,
    program: NODE_PROGRAM,
    supervised: true,
    filesOf: (child) => filesOf(options, idOf(child)),
    childEnded: (child, end) => events.processEnded(idOf(child), end),
  });
  node.onStopRequest(events.stopRequested);
  node.observe({
    peerUp: events.linkUp,
    otherRelease: events.otherRelease,
    peerDown: events.linkDown,
    peerFailed: (id, error) => events.lost(id, `its link failed: ${error.message}`),
  });
  return node;
}

function idOf(child: NodeInfo): NodeId {
  return asNodeId(child['id'], 'id');
}
