/** Runs gossip averaging on simulated machines, and tracks each node's mass and weight. */
import { nodeId, type NodeId } from '../../../pkg/core/ids.ts';
import type { Fact } from '../../../pkg/core/process.ts';
import { Random } from '../../../pkg/core/random.ts';
import { linkRules } from '../../../pkg/faults/link-rules.ts';
import { GossipAveraging } from '../../../pkg/algorithms/gossip/averaging/averaging.ts';
import {
  parseAveragingMessage,
  type AveragingMessage,
} from '../../../pkg/algorithms/gossip/averaging/message.ts';
import { Host } from '../../../pkg/host/host.ts';
import { SimNetwork } from '../../../pkg/sim/sim-network.ts';
import type { AveragingProtocol } from '../../../pkg/algorithms/gossip/plan.ts';
import type { Process } from '../../../pkg/core/process.ts';

export const AVERAGING_MODES: readonly AveragingProtocol[] = ['push-sum', 'pairwise', 'push-pull'];

export interface AveragingRun {
  readonly mode: AveragingProtocol;
  readonly n: number;
  readonly seed: number;
  readonly cycles: number;
  readonly cycleMs?: number;
  readonly latencyMs?: { readonly min: number; readonly max: number };
  readonly loss?: number;
  /** Maps a node's zero-based index to the number of sends after which it crashes. */
  readonly crashes?: Readonly<Record<number, number>>;
}

/** The mass and weight totals that each node tracks. */
export type AveragingQuantity =
  | 'mass'
  | 'weight'
  | 'sentMass'
  | 'sentWeight'
  | 'receivedMass'
  | 'receivedWeight';

export class AveragingRig {
  readonly inputs: readonly number[];
  readonly processes: readonly GossipAveraging[];
  readonly facts: { readonly node: NodeId; readonly at: number; readonly fact: Fact }[] = [];
  readonly crashed = new Set<number>();
  readonly #network: SimNetwork<AveragingMessage>;
  readonly #hosts: readonly Host<AveragingMessage>[];

  constructor(run: AveragingRun) {
    const { mode, n, seed, cycles, cycleMs = 100, latencyMs = { min: 1, max: 30 } } = run;
    const random = Random.fromSeed(seed);
    const ids = Array.from({ length: n }, (_, index) => nodeId(`n${index + 1}`));
    const inputs = random.fork('inputs');
    this.inputs = ids.map(() => inputs.uniform(0, 100));
    this.#network = new SimNetwork<AveragingMessage>({
      random: random.fork('network'),
      latencyMs,
      parse: (body) => parseAveragingMessage(body)!,
      fast: false,
    });
    this.processes = ids.map(
      (self, index) =>
        new GossipAveraging({
          mode,
          self,
          value: this.inputs[index]!,
          peers: ids,
          random: random.fork(`node:${self}`),
          cycleMs,
          cycles,
        }),
    );
    this.#hosts = ids.map((id, index) => this.#host(id, index, run, random));
    for (const host of this.#hosts) host.start();
  }

  /** Runs to completion, or until the given time. */
  run(until = Infinity): void {
    const { queue } = this.#network;
    while (queue.nextAt < until) if (!queue.runNext()) return;
  }

  get mean(): number {
    return this.inputs.reduce((sum, input) => sum + input, 0) / this.inputs.length;
  }

  /** Returns the estimates of the live nodes. */
  values(): number[] {
    return this.processes.filter((_, index) => !this.crashed.has(index)).map(({ value }) => value);
  }

  /** Sums a quantity over all nodes, or only over the live ones. */
  sum(figure: AveragingQuantity, which: 'all' | 'living' = 'all'): number {
    return this.processes.reduce(
      (sum, process, index) =>
        which === 'living' && this.crashed.has(index) ? sum : sum + Number(process.view()[figure]),
      0,
    );
  }

  sent(kind: string): number {
    return this.#hosts.reduce((sum, host) => sum + (host.counts().byKind[kind] ?? 0), 0);
  }

  #host(id: NodeId, index: number, run: AveragingRun, random: Random): Host<AveragingMessage> {
    const { loss = 0, crashes = {} } = run;
    const faults = { delay: { kind: 'constant', ms: 0 }, loss, duplicate: 0, reorder: 0 } as const;
    const machine = this.#network.add(id);
    const crashAfterSends = crashes[index];
    return new Host<AveragingMessage>({
      process: this.processes[index] as Process<AveragingMessage>,
      peers: [],
      transport: machine,
      clock: machine,
      record: (fact) => this.facts.push({ node: id, at: this.#network.queue.now, fact }),
      recordMessages: false,
      rulesTo: (to) => linkRules(faults, random, { from: id, to }),
      ...(crashAfterSends !== undefined && { crashAfterSends }),
      onCrash: () => {
        this.crashed.add(index);
        machine.kill();
      },
    });
  }
}
