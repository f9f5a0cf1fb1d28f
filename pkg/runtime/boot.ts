/** Boots a node from its invitation, and reports to its parent that it is up. */
import { LabError, errorCode, errorText } from '../core/errors.ts';
import { addressText, type NodeInfo } from '../services/node-info.ts';
import { isCallable } from '../wire/values/callable.ts';
import { deserialize } from '../wire/values/serialize.ts';
import type { Invitation } from './invitation.ts';
import type { Log } from './log.ts';
import { createDistributionApi } from './node-api.ts';
import { TcpNode, serverOf } from './tcp-node.ts';

/** How often a node checks whether the process that started it is alive. */
const ORPHAN_CHECK_MS = 1000;

/** An additional role of a node. It is created before the node listens, and begun afterwards. */
export interface NodeExtension {
  begin(): void;
  /** Ends the node because the process that started it is gone. */
  leave(reason: string): void;
  /** Handles SIGTERM and SIGHUP. Default: SIGTERM closes the node. */
  terminate?(): void;
  /** Resolves to the exit code once the node has shut down completely. */
  ended(): Promise<number>;
}

interface BootOptions {
  readonly invitation: Invitation;
  readonly log: Log;
  /** A node with an extension is supervised. */
  readonly createExtension: ((node: TcpNode) => NodeExtension) | undefined;
  /** Called with the node's address once it listens. */
  readonly listening: (self: NodeInfo) => void;
}

/**
 * Starts the node of an invitation: it listens, its extension begins, `onStart` runs, and its parent is notified.
 * @throws {LabError} when it cannot listen, or its parent does not accept it.
 */
export async function boot(options: BootOptions): Promise<NodeExtension> {
  const { invitation, log, createExtension, listening } = options;
  const node = new TcpNode({ ...invitation, log, supervised: createExtension !== undefined });
  // This process runs only this node, so modules that its code loads can find the node in a global.
  Reflect.set(
    globalThis,
    'distribution',
    createDistributionApi(() => node.services),
  );
  const extension = createExtension?.(node) ?? defaultExtension(node, log);
  await node.listen();
  listening(node.self);
  leaveWhenOrphaned(invitation.launcher, extension);
  try {
    extension.begin();
    await Promise.race([runOnStartAndReport(node, invitation), rejectWhenEnded(node)]);
  } catch (error) {
    await node.close();
    throw error;
  }
  if (extension.terminate === undefined) process.once('SIGTERM', () => void node.close());
  else for (const name of ['SIGTERM', 'SIGHUP']) process.once(name, () => extension.terminate?.());
  return extension;
}

async function rejectWhenEnded(node: TcpNode): Promise<never> {
  await node.ended;
  throw stoppedEarlyError();
}

function stoppedEarlyError(): LabError {
  return new LabError('ERR_ENDED', 'the node was stopped before its parent knew of it');
}

function defaultExtension(node: TcpNode, log: Log): NodeExtension {
  return {
    begin: () => undefined,
    leave: (why) => {
      log('error', 'leaving', { why });
      void node.close(0);
    },
    ended: () => node.ended.then(() => 0),
  };
}

/** Runs `onStart`, and makes the call by which the parent knows that the node is there. */
async function runOnStartAndReport(
  node: TcpNode,
  { parent, ready, bootMs, onStart }: Invitation,
): Promise<void> {
  const { services } = node;
  services.setParent(parent);
  if (onStart !== undefined) {
    const start = deserialize(onStart, services.values);
    if (isCallable(start)) await start(serverOf(node));
  }
  await new Promise<void>((resolve, reject) => {
    services.reportReady(parent, { ready, timeoutMs: bootMs }, (error) => {
      if (error === null) resolve();
      // The parent is not at fault: `onStart` has stopped this node.
      else if (errorCode(error) === 'ERR_STOPPED' && node.closing) reject(stoppedEarlyError());
      else reject(new LabError('ERR_PARENT', `${addressText(parent)}: ${errorText(error)}`));
    });
  });
}

/**
 * Ends the node once the process that started it is dead. A connected node would also notice the
 * closed connection, but any other would keep trying to connect until it times out.
 */
function leaveWhenOrphaned(launcherPid: number, extension: NodeExtension): void {
  const timer = setInterval(() => {
    if (process.ppid === launcherPid) return;
    clearInterval(timer);
    extension.leave('the process that started this node is gone');
  }, ORPHAN_CHECK_MS);
  timer.unref();
}
