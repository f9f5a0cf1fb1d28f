/** The nodes that a node has spawned, on this machine or on others: launches, signals and ends their processes. */
import { availableParallelism } from 'node:os';
import { errorText } from '../core/errors.ts';
import { isNodeId, type NodeId } from '../core/ids.ts';
import type { NodeInfo } from '../services/node-info.ts';
import type { LaunchedProcess, LaunchRequest, SpawnPort } from '../services/ports.ts';
import {
  LocalLauncher,
  describeProcessEnd,
  type Child,
  type Launcher,
  type ProcessEnd,
  type Signal,
} from './launcher.ts';
import { pickClusterSettings, type ClusterSettings } from './cluster.ts';
import type { Log } from './log.ts';

/** Machines other than this one on which nodes can be started. */
interface OtherHosts {
  /** @throws {LabError} when the name is invalid. */
  readonly on: (host: string) => Launcher;
  readonly all: readonly Launcher[];
}

export interface ChildNodesOptions {
  /** The machines for children that have a `host`. Default: all children run on this machine. */
  readonly hosts?: OtherHosts | undefined;
  readonly log: Log;
  /** The files of a child that is about to start. Default: none, and the child shares the output of this process. */
  readonly filesOf?: ((child: NodeInfo) => ChildFiles) | undefined;
  /** A child has ended, whether or not it had booted. */
  readonly childEnded?: ((child: NodeInfo, end: ProcessEnd) => void) | undefined;
}

export interface ChildFiles {
  readonly log?: string | undefined;
  readonly memory?: string | undefined;
}

const HOST_IGNORED_WARNING =
  "the node starts on this machine; to start it on its host, set the option launch, such as 'ssh {host}'";

/** A booting node often waits for its parent, which frees its processor for another one. */
const BOOTING_PER_PROCESSOR = 4;

export class ChildNodes implements SpawnPort {
  readonly #options: ClusterSettings & ChildNodesOptions;
  readonly #children = new LocalLauncher();
  /** The children that were given an id. */
  readonly #byId = new Map<NodeId, Child>();

  constructor(options: ClusterSettings & ChildNodesOptions) {
    this.#options = options;
  }

  /** Assumes that each other host has as many processors as this one. */
  get concurrency(): number {
    const hosts = Math.max(1, this.#options.hosts?.all.length ?? 0);
    return BOOTING_PER_PROCESSOR * availableParallelism() * hosts;
  }

  launch(request: LaunchRequest, ended: (outcome: string) => void): LaunchedProcess {
    const { filesOf, childEnded, hosts, log: write } = this.#options;
    const { node } = request;
    const { host } = node;
    const { log, memory } = filesOf?.(node) ?? {};
    const invitation = {
      ...request,
      ...pickClusterSettings(this.#options),
      launcher: process.pid,
      memoryFile: memory,
    };
    let launcher: Launcher = this.#children;
    try {
      if (typeof host === 'string') {
        // Programs may have a field of their own with that name, so this is not an error.
        if (hosts === undefined)
          write('warn', 'host-ignored', { host, message: HOST_IGNORED_WARNING });
        else launcher = hosts.on(host);
      }
    } catch (error) {
      setImmediate(() => ended(errorText(error)));
      return { kill: () => undefined };
    }
    const child = launcher.start(invitation, log, (end) => {
      childEnded?.(node, end);
      ended(describeProcessEnd(end));
    });
    if (isNodeId(node['id'])) this.#byId.set(node['id'], child);
    return { kill: () => void child.signal('SIGKILL') };
  }

  /**
   * Sends a signal to a node that was given an id.
   * @returns false if no such node is running.
   */
  signal(id: NodeId, name: Signal): boolean {
    return this.#byId.get(id)?.signal(name) ?? false;
  }

  /** The process of a node that was given an id; undefined when there is none on this machine. */
  pidOf(id: NodeId): number | undefined {
    return this.#byId.get(id)?.pid;
  }

  /** Waits for all children to end, and kills those that are left after `graceMs`. */
  async reap(graceMs: number): Promise<void> {
    await Promise.all(this.#launchers.map((each) => each.reap(graceMs)));
  }

  /** Sends SIGTERM to all children, and kills those that are left after `graceMs`. */
  async end(graceMs: number): Promise<void> {
    await Promise.all(this.#launchers.map((each) => each.end(graceMs)));
  }

  get #launchers(): readonly Launcher[] {
    return [this.#children, ...(this.#options.hosts?.all ?? [])];
  }
}
