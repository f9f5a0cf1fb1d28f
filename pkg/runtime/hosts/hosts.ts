/** The remote hosts on which a process starts nodes. Each host has one agent, which is started on demand. */
import { HostAgent } from './host-agent.ts';
import type { LaunchPrefix } from './launch.ts';

export class Hosts {
  readonly #prefix: LaunchPrefix;
  readonly #program: string;
  readonly #agents = new Map<string, HostAgent>();

  /** @param program The script that each node process runs. */
  constructor(prefix: LaunchPrefix, program: string) {
    this.#prefix = prefix;
    this.#program = program;
  }

  /** @throws {LabError} `ERR_LAUNCH` when the name is invalid. */
  on(host: string): HostAgent {
    const known = this.#agents.get(host);
    // Start a new agent if the old one was lost, because the machine may have come back.
    const agent =
      known?.isLost === false ? known : new HostAgent(host, this.#prefix, this.#program);
    this.#agents.set(host, agent);
    return agent;
  }

  get all(): readonly HostAgent[] {
    return [...this.#agents.values()];
  }
}
