/**
 * The main file of a node that another node has started. It loads nothing that a node does not
 * need, since many are started at once; `cmd/node.js` is the entry point for users.
 */
import { LabError, errorText } from '../core/errors.ts';
import { addressText } from '../services/node-info.ts';
import { isNodeId } from '../core/ids.ts';
import { boot, type NodeExtension } from './boot.ts';
import { takeInvitation, type Invitation } from './invitation.ts';
import { streamLog, warningsOnly, type Log } from './log.ts';
import type { TcpNode } from './tcp-node.ts';

/** A stopped node exits by itself. If its `onStart` has left something running, it is forced to after this time. */
const EXIT_GRACE_MS = 2000;

/** @param extensionFor Provides the factory of the node's extension, if the node has one. */
export async function runSpawnedNode(
  extensionFor: (
    invitation: Invitation,
    log: Log,
  ) => ((node: TcpNode) => NodeExtension) | undefined,
): Promise<void> {
  const invitation = takeInvitation();
  if (invitation === undefined) {
    process.stderr.write('another node starts this file; to start one by hand use cmd/node.js\n');
    process.exitCode = 64;
    return;
  }
  // The parent decides when the node ends, and gets the terminal's Ctrl-C too.
  process.on('SIGINT', () => undefined);
  // A node goes on without its log: the disk may be full, or the reader gone.
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);
  let self = invitation.node;
  const source = (): string => (isNodeId(self['id']) ? self['id'] : addressText(self));
  const log = streamLog(source, process.stderr);
  try {
    const createExtension = extensionFor(invitation, log);
    const extension = await boot({
      invitation,
      log: createExtension === undefined ? warningsOnly(log) : log,
      createExtension,
      listening: (node) => {
        self = node;
      },
    });
    process.exitCode = await extension.ended();
  } catch (error) {
    log('error', errorText(error));
    process.exitCode = error instanceof LabError ? 2 : 70;
  }
  setTimeout(() => process.exit(), EXIT_GRACE_MS).unref();
}
