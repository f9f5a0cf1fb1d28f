/**
 * Manages the other machines in a run. Before any node starts, each host is checked to make sure that it can run nodes
 * and reach the master. The check also finds the address at which the other hosts can reach that host.
 */
import { existsSync } from 'node:fs';
import { errorText } from '../../core/errors.ts';
import { isLoopback, addressText } from '../../core/ip.ts';
import type { NodePlace } from '../../experiment/schema/nodes.ts';
import {
  ANY_IPV4,
  IPV6_FIX,
  type Interfaces,
  isWildcard,
  listenAddress,
  localInterfaces,
  reachableAddress,
} from '../../net/interfaces.ts';
import { Hosts } from '../../runtime/hosts/hosts.ts';
import type { LaunchPrefix } from '../../runtime/hosts/launch.ts';
import { NODE_PROGRAM } from '../../runtime/program.ts';
import type { NodeInfo } from '../../services/node-info.ts';
import type { ExperimentPlan } from '../../experiment/experiment.ts';
import { commandOf } from '../code/program-scripts.ts';

/** Suggested fixes for error messages. */
const INSTALL_FIX = 'Install protocol.program on every host the same way as on this machine';
const ADDRESS_FIX =
  'Set master.ip to an address where every host can reach this machine, and master.port to an open port';

/** How many hosts to connect to at once. By default, `sshd` on a jump host starts dropping logins at 10. */
const LAUNCHES_MAX = 8;

export class RunHosts {
  readonly agents: Hosts;
  readonly #names: readonly string[];
  readonly #nodes: readonly NodePlace[];
  /** Each host's address on the master's network, by name. The empty name stands for the master's own machine. */
  readonly #machines = new Map<string, { readonly ip: string; readonly interfaces: Interfaces }>();
  /** The hosts that haven't responded yet. */
  readonly #pending: Set<string>;
  #isClosed = false;

  constructor(prefix: LaunchPrefix, nodes: readonly NodePlace[]) {
    this.agents = new Hosts(prefix, NODE_PROGRAM);
    this.#names = [...new Set(nodes.flatMap(({ host }) => host ?? []))];
    this.#nodes = nodes;
    this.#pending = new Set(this.#names);
  }

  get pending(): readonly string[] {
    return [...this.#pending];
  }

  /** Describes the hosts that haven't responded, phrased to follow "waiting for". */
  describePending(): string {
    const silent = this.agents.all.find(
      ({ host, advice }) => this.#pending.has(host) && advice !== undefined,
    );
    const details = silent === undefined ? '' : `. ${silent.advice}`;
    return `${this.pending.join(', ')} to respond${details}`;
  }

  /**
   * Starts a launch agent on each host and checks that the host can run nodes.
   * @param onProgress Called when a host has responded and others are still pending.
   * @returns the problems found, or '' if every host can run nodes.
   */
  async open(
    { ip, port }: NodeInfo,
    plan: ExperimentPlan,
    onProgress?: () => void,
  ): Promise<string> {
    const command = commandOf(plan);
    const files = command.slice(1).filter((word) => word.startsWith('/') && existsSync(word));
    this.#machines.set('', { ip, interfaces: localInterfaces() });
    const remedies = new Set<string>();
    const check = async (host: string): Promise<string> => {
      const problems: string[] = [];
      try {
        const agent = this.agents.on(host);
        const found = await agent.check({ command, files, master: { ip, port } });
        const { missing, unreached, ip: local, interfaces } = found;
        // If the host is really the master's own machine, use the master's address.
        const own = local === undefined || isLoopback(local) ? ip : local;
        this.#machines.set(host, { ip: own, interfaces });
        if (missing.length > 0) {
          problems.push(`${host} is missing ${missing.join(' and ')}`);
          remedies.add(INSTALL_FIX);
        }
        if (unreached !== undefined) {
          const address = addressText({ ip, port });
          problems.push(`${host} can't reach the master at ${address} (${unreached})`);
          remedies.add(ADDRESS_FIX);
        } else if (
          this.#nodes.some((node) => node.host === host && this.#addressOf(node) === undefined)
        ) {
          problems.push(`${host} has no IPv4 address on the master's network`);
          remedies.add(IPV6_FIX);
        }
      } catch (error) {
        problems.push(errorText(error));
      }
      this.#pending.delete(host);
      if (this.#pending.size > 0) onProgress?.();
      return problems.join('; ');
    };
    const outcomes: string[] = [];
    const queue = this.#names.entries();
    const checkQueued = async (): Promise<void> => {
      for (const [i, host] of queue) if (!this.#isClosed) outcomes[i] = await check(host);
    };
    await Promise.all(Array.from({ length: LAUNCHES_MAX }, checkQueued));
    const advice = this.agents.all.flatMap((agent) => agent.advice ?? []).slice(0, 1);
    return [mergeProblems(this.#names, outcomes), ...remedies, ...advice].join('. ');
  }

  /** Stops `open` from connecting to any more hosts. */
  close(): void {
    this.#isClosed = true;
  }

  /** Returns the configuration for starting one of the experiment's nodes. */
  nodeInfoFor(place: NodePlace): NodeInfo {
    const { host = '', ip, listen } = place;
    const reached = this.#addressOf(place) ?? ip;
    if (isLoopback(reached)) return { ...place };
    const { interfaces = [] } = this.#machines.get(host) ?? {};
    return {
      ...place,
      ip: reached,
      listen: listen ?? (ip === ANY_IPV4 ? ip : listenAddress(reached, interfaces)),
    };
  }

  /** Returns the address that a node's peers should dial, or undefined if the node wouldn't listen on any. */
  #addressOf({ host = '', ip, listen = ip }: NodePlace): string | undefined {
    const machine = this.#machines.get(host);
    const written = [ip, listen].find((each) => !isLoopback(each) && !isWildcard(each));
    if (machine === undefined || written !== undefined) return written ?? ip;
    return reachableAddress(listen, machine.ip, machine.interfaces);
  }
}

/** Joins the hosts' problems into one message, listing a problem only once if several hosts share it. */
function mergeProblems(hosts: readonly string[], problems: readonly string[]): string {
  const alike = new Map<string, { readonly text: string; readonly others: string[] }>();
  for (const [i, host] of hosts.entries()) {
    const text = problems[i] ?? '';
    const key = text.replaceAll(host, '{host}');
    const known = alike.get(key);
    if (text !== '' && known === undefined) alike.set(key, { text, others: [] });
    known?.others.push(host);
  }
  return [...alike.values()]
    .map(({ text, others }) =>
      others.length === 0 ? text : `${text} (same problem on ${others.join(', ')})`,
    )
    .join('; ');
}
