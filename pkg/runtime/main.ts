/**
 * The entry point for a node that another node spawns. Many nodes start at the same time, so this loads only what a
 * node needs. Users run `cmd/node.js` instead.
 */
import { LabError, errorText } from '../core/errors.ts';
import { isNodeId } from '../core/ids.ts';
import { boot, type NodeExtension } from './boot.ts';
import { takeInvitation, type Invitation, SPARE_VARIABLE, parseInvitation } from './invitation.ts';
import { streamLog, warningsOnly, type Log } from './log.ts';
import type { TcpNode } from './tcp-node.ts';
import { addressText } from '../core/ip.ts';

/** A stopped node normally exits on its own. If `onStart` left something running, we force an exit after this long. */
const EXIT_GRACE_MS = 2000;

/** See `spare-processes.ts`. */
async function awaitInvitation(warmUp: () => Promise<void>): Promise<Invitation> {
  await warmUp();
  Reflect.deleteProperty(process.env, SPARE_VARIABLE);
  let text = '';
  for await (const chunk of process.stdin.setEncoding('utf8')) text += String(chunk);
  return text === '' ? process.exit(0) : parseInvitation(JSON.parse(text));
}

/**
 * @param extensionFor Returns the factory for the node's extension, or undefined if it has no extension.
 * @param warmUp Runs in a spare process before it's needed.
 */
export async function runSpawnedNode(
  extensionFor: (
    invitation: Invitation,
    log: Log,
  ) => ((node: TcpNode) => NodeExtension) | undefined,
  warmUp: () => Promise<void>,
): Promise<void> {
  // Ignore Ctrl-C. The parent also receives the signal, and decides when this node stops.
  process.on('SIGINT', () => undefined);
  const invitation =
    SPARE_VARIABLE in process.env ? await awaitInvitation(warmUp) : takeInvitation();
  if (invitation === undefined) {
    process.stderr.write("This file can't be run directly. To start a node, use cmd/node.js.\n");
    process.exitCode = 64;
    return;
  }
  // Keep running if logging fails, for example because the disk is full or the reader has exited.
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
