/** A simulated cluster for the shared suites. It runs deterministically in virtual time. */
import { expect } from 'chai';
import { digest } from '../../../pkg/runtime/digest.ts';
import { asGroupServices, asLocalServices } from '../../../pkg/runtime/public-types.ts';
import { SimCluster, type SimClusterOptions } from './sim-cluster.ts';
import { sidOf, type NodeInfo } from '../../../pkg/services/node-info.ts';
import type { NodeServices } from '../../../pkg/services/node-services.ts';
import type { Cluster, Member } from './cluster.ts';

/** Long enough for any pending operation to finish, unless it's waiting for a timeout. */
const SETTLE_MS = 100;

/** An upper bound on how long a test waits for a condition. */
const UNTIL_MS = 120_000;

export class SimulatedCluster implements Cluster {
  readonly sim: SimCluster;

  constructor(options: Partial<SimClusterOptions> = {}) {
    this.sim = new SimCluster({ seed: 1, ...options });
  }

  start(extra: Readonly<Record<string, unknown>> = {}): Promise<Member> {
    return Promise.resolve(memberOf(this.sim.start({ ip: '10.0.0.1', port: 0, ...extra })));
  }

  kill({ node }: Member): Promise<void> {
    this.sim.kill(node);
    return Promise.resolve();
  }

  async until(holds: () => boolean): Promise<void> {
    const end = this.sim.now + UNTIL_MS;
    while (!holds()) {
      if (((await this.#step()) && this.sim.now < end) || holds()) continue;
      throw new Error('nothing is left to happen, or time is over, and still not');
    }
  }

  async settle(): Promise<void> {
    const end = this.sim.now + SETTLE_MS;
    while (this.sim.now < end && (await this.#step()));
  }

  /** Runs one event and the promise callbacks that it triggers. Returns false if no events were left. */
  async #step(): Promise<boolean> {
    let ran = false;
    const more = this.sim.until(() => ran || ((ran = true), false));
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
    return more;
  }

  nowhere(): Promise<NodeInfo> {
    return Promise.resolve({ ip: '10.0.0.1', port: 9 });
  }

  sidOf(node: NodeInfo): string {
    return sidOf(node, digest);
  }

  end(): Promise<void> {
    expect(this.sim.errors, 'what callbacks have thrown').to.deep.equal([]);
    return Promise.resolve();
  }
}

export function memberOf(services: NodeServices): Member {
  const { self } = services.ports;
  return {
    node: self,
    sid: sidOf(self, digest),
    local: asLocalServices(services.local),
    templates: services.templates,
    group: (gid) => {
      const found = services.of(gid);
      return found === undefined ? undefined : asGroupServices(found);
    },
    createRPC: (fn) => services.rpc.create(fn),
  };
}
