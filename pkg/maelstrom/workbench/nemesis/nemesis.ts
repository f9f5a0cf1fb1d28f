/**
 * The nemesis: starts and stops the faults of a run, and chooses their partitions and target nodes. Faults are
 * independent of each other. Each begins with the first operation, so that nodes also have to find each other without a
 * working network. The time between two actions of a fault is uniform in [0, 2 x interval]. Source: Jepsen,
 * `nemesis/combined.clj`.
 */
import type { BigJson } from '../../json.ts';
import { type Random, pick } from '../../../core/random.ts';
import type { Network } from '../network/network.ts';
import type { Cancel, TaskScheduler } from '../scheduler.ts';
import { type Grudges, PARTITION_KINDS, partitionGrudges, oneWayGrudges } from './grudges.ts';

/** The faults that a run may have. Maelstrom itself has only `partition`. */
export const FAULTS = ['partition', 'kill', 'pause', 'one-way', 'loss', 'duplicate'] as const;

export type FaultName = (typeof FAULTS)[number];

/** What the nemesis can do to the process of a node. */
interface NodeControl {
  kill(node: string): void;
  restart(node: string): void;
  pause(node: string): void;
  resume(node: string): void;
}

interface NemesisOptions {
  readonly faults: readonly FaultName[];
  readonly nodes: readonly string[];
  readonly intervalMs: number;
  readonly random: Random;
  readonly scheduler: TaskScheduler;
  readonly network: Network;
  readonly control: NodeControl;
  /** Called for each action, with its name (`start-partition`, `stop-kill`, ...) and its effect. */
  readonly observe: (f: string, value: BigJson) => void;
}

/** The share of messages between nodes that are lost or duplicated while that fault is active. */
const LOSS = 0.2;
const DUPLICATION = 0.2;

export class Nemesis {
  readonly #options: NemesisOptions;
  readonly #active = new Set<FaultName>();
  /** The nodes affected by the last kill or pause. */
  readonly #targets = new Map<FaultName, readonly string[]>();
  #scheduled: Cancel[] = [];

  constructor(options: NemesisOptions) {
    this.#options = options;
  }

  start(): void {
    for (const fault of this.#options.faults) {
      this.#schedule(fault, this.#options.random.fork(fault), 0);
    }
  }

  /** Cancels all scheduled actions, so that the current faults stay while the last operations of the main phase end. */
  freeze(): void {
    for (const cancel of this.#scheduled) cancel();
    this.#scheduled = [];
  }

  /** Stops all faults, including inactive ones, as in Maelstrom. */
  stop(): void {
    this.freeze();
    for (const fault of this.#options.faults) this.#end(fault);
  }

  #schedule(fault: FaultName, random: Random, waitMs: number): void {
    const { scheduler, intervalMs } = this.#options;
    const cancel = scheduler.after(waitMs, () => {
      this.#scheduled = this.#scheduled.filter((other) => other !== cancel);
      if (this.#active.has(fault)) this.#end(fault);
      else this.#begin(fault, random);
      this.#schedule(fault, random, random.uniform(0, 2 * intervalMs));
    });
    this.#scheduled.push(cancel);
  }

  #begin(fault: FaultName, random: Random): void {
    this.#active.add(fault);
    this.#options.observe(`start-${fault}`, this.#inject(fault, random));
  }

  #inject(fault: FaultName, random: Random): BigJson {
    const { nodes, network, control } = this.#options;
    switch (fault) {
      case 'partition': {
        const kind = pick(PARTITION_KINDS, random);
        return [kind, this.#cut(fault, partitionGrudges(kind, nodes, random))];
      }
      case 'one-way':
        return ['one-way', this.#cut(fault, oneWayGrudges(nodes, random))];
      case 'kill':
        return this.#applyToTargets(fault, random, (node) => control.kill(node));
      case 'pause':
        return this.#applyToTargets(fault, random, (node) => control.pause(node));
      case 'loss':
        network.loss = LOSS;
        return LOSS;
      case 'duplicate':
        network.duplication = DUPLICATION;
        return DUPLICATION;
    }
  }

  #cut(fault: FaultName, grudges: Grudges): BigJson {
    this.#options.network.cut(fault, grudges);
    return Object.fromEntries([...grudges].map(([node, blocked]) => [node, [...blocked]]));
  }

  #applyToTargets(fault: FaultName, random: Random, apply: (node: string) => void): BigJson {
    const target = pick(NEMESIS_TARGETS, random);
    const nodes = chooseTargets(target, this.#options.nodes, random);
    for (const node of nodes) apply(node);
    this.#targets.set(fault, nodes);
    return [target, nodes];
  }

  #end(fault: FaultName): void {
    const { network, control, observe } = this.#options;
    const targets = this.#targets.get(fault) ?? [];
    this.#targets.delete(fault);
    this.#active.delete(fault);
    switch (fault) {
      case 'partition':
      case 'one-way':
        network.heal(fault);
        break;
      case 'kill':
        for (const node of targets) control.restart(node);
        break;
      case 'pause':
        for (const node of targets) control.resume(node);
        break;
      case 'loss':
        network.loss = 0;
        break;
      case 'duplicate':
        network.duplication = 0;
        break;
    }
    observe(`stop-${fault}`, targets.length === 0 ? null : targets);
  }
}

export const NEMESIS_TARGETS = [
  'some',
  'one',
  'minority-third',
  'minority',
  'majority',
  'all',
] as const;

type NemesisTarget = (typeof NEMESIS_TARGETS)[number];

/**
 * Chooses the nodes to kill or pause: at least one, in the order of `nodes`. Source: Jepsen's node specifications in
 * `nemesis/combined.clj`.
 */
export function chooseTargets(
  target: NemesisTarget,
  nodes: readonly string[],
  random: Random,
): readonly string[] {
  const chosen = new Set(random.shuffle(nodes).slice(0, targetCount(target, nodes.length, random)));
  return nodes.filter((node) => chosen.has(node));
}

function targetCount(target: NemesisTarget, n: number, random: Random): number {
  switch (target) {
    case 'some':
      return 1 + random.integer(n);
    case 'one':
      return 1;
    case 'minority-third':
      return Math.max(1, Math.floor((n - 1) / 3));
    case 'minority':
      return Math.max(1, Math.ceil(n / 2) - 1);
    case 'majority':
      return Math.floor(n / 2) + 1;
    case 'all':
      return n;
  }
}
