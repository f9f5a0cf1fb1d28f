/**
 * Simulates `Membership` clusters with faulty links, and with nodes that pause, stall under CPU load, crash, and
 * restart.
 */
import { millis, nodeId, type NodeId } from '../../../pkg/core/ids.ts';
import type { Json, JsonObject } from '../../../pkg/core/json.ts';
import type { Fact } from '../../../pkg/core/process.ts';
import { Random } from '../../../pkg/core/random.ts';
import { LinkSwitch, type LinkFault } from '../../../pkg/faults/link-switch.ts';
import { Host } from '../../../pkg/host/host.ts';
import { Membership } from '../../../pkg/algorithms/membership/membership.ts';
import {
  parseMembershipMessage,
  type MembershipMessage,
  type MemberUpdate,
} from '../../../pkg/algorithms/membership/message.ts';
import {
  MEMBERSHIP_DEFAULTS,
  type MembershipSettings,
} from '../../../pkg/algorithms/membership/settings.ts';
import { SimNetwork } from '../../../pkg/sim/sim-network.ts';
import type { SimNode } from '../../../pkg/sim/sim-node.ts';
import { BusyMachine } from '../processes/busy-machine.ts';

/** An event from a node, with the simulated time at which it was emitted. */
export interface ObservedMembershipEvent {
  readonly at: number;
  readonly by: NodeId;
  readonly fact: Fact;
}

interface Machine {
  readonly process: Membership;
  readonly host: Host<MembershipMessage>;
  readonly node: SimNode<MembershipMessage>;
  readonly busy: BusyMachine<MembershipMessage>;
  /** The incarnation number that the process started with. */
  readonly own: number;
}

export interface MembershipRigOptions {
  readonly n: number;
  readonly seed: number;
  readonly settings?: Partial<MembershipSettings>;
  readonly latencyMs?: { readonly min: number; readonly max: number };
  /** The incarnation number of the initial processes. By default, it's based on the virtual time. */
  readonly incarnation?: number;
  /** Records every message as a `send`, `drop`, or `receive` event. */
  readonly recordMessages?: boolean;
  /** Encodes, decodes, and parses every message, as a TCP run does. */
  readonly encode?: boolean;
}

const BLANK: MemberUpdate = {
  id: nodeId('nobody'),
  state: 'alive',
  incarnation: 0,
  info: {},
  ageMs: 0,
  by: [],
};

export const idOf = (index: number): NodeId => nodeId(`n${index}`);

const addressOf = (id: NodeId): JsonObject => ({
  ip: '127.0.0.1',
  port: 10_000 + Number(id.slice(1)),
});

export class MembershipRig {
  readonly ids: readonly NodeId[];
  readonly noted: ObservedMembershipEvent[] = [];
  readonly links = new LinkSwitch();
  readonly network: SimNetwork<MembershipMessage>;
  readonly #machines = new Map<NodeId, Machine>();
  readonly #random: Random;
  readonly #settings: MembershipSettings;
  readonly #recordMessages: boolean;
  readonly #blocked = new Set<string>();
  #listener: (update: MemberUpdate) => void = () => {};
  /** The number of messages sent by processes that have since been replaced. */
  #sentBefore = 0;

  constructor(options: MembershipRigOptions) {
    const { n, seed, settings = {}, latencyMs = { min: 0.2, max: 2 }, encode = false } = options;
    this.#random = Random.fromSeed(seed);
    this.#recordMessages = options.recordMessages ?? false;
    this.#settings = { ...MEMBERSHIP_DEFAULTS, ...settings };
    this.network = new SimNetwork<MembershipMessage>({
      random: this.#random.fork('sim'),
      latencyMs,
      fast: !encode,
      parse: (body) => {
        const message = parseMembershipMessage(body);
        if (message === undefined) throw new Error('a message that does not parse was sent');
        for (const update of message.updates) this.#listener(update);
        return message;
      },
    });
    this.ids = Array.from({ length: n }, (_, index) => idOf(index + 1));
    for (const id of this.ids) this.boot(id, options.incarnation);
  }

  get now(): number {
    return this.network.queue.now;
  }

  get sent(): number {
    let sent = this.#sentBefore;
    for (const { host } of this.#machines.values()) sent += host.counts().sent;
    return sent;
  }

  /**
   * Starts a process, replacing any crashed one with the same ID. The default incarnation is based on the virtual time.
   */
  boot(
    id: NodeId,
    incarnation = Math.floor(this.now) + 1,
    info: JsonObject = addressOf(id),
  ): Membership {
    this.#sentBefore += this.#machines.get(id)?.host.counts().sent ?? 0;
    const node = this.network.add(id);
    const busy = new BusyMachine(node);
    const random = this.#random.fork(`node:${id}@${this.now}`);
    const process = new Membership({
      self: id,
      info,
      incarnation,
      random,
      settings: this.#settings,
    });
    const faults = random.fork('faults');
    const host = new Host<MembershipMessage>({
      process,
      peers: [],
      transport: busy,
      clock: busy,
      record: (fact) => this.noted.push({ at: this.now, by: id, fact }),
      recordMessages: this.#recordMessages,
      rulesTo: (to) => [
        this.links.rule({ from: id, to }, faults.fork(to)),
        { apply: (copies) => (this.#blocked.has(`${id} ${to}`) ? [] : copies) },
      ],
    });
    this.#machines.set(id, { process, host, node, busy, own: incarnation });
    host.start();
    return process;
  }

  process(id: NodeId): Membership {
    return this.#machine(id).process;
  }

  command(id: NodeId, name: string, args: Json): void {
    this.#machine(id).host.command(name, args);
  }

  /** Tells a node about other members. */
  join(id: NodeId, others: readonly NodeId[]): void {
    const members = others.map((other) => ({ id: other, info: addressOf(other) }));
    this.command(id, 'join', { members });
  }

  /** Introduces all nodes to each other, and waits for the updates to propagate. */
  together(settleMs = 5000): void {
    for (const id of this.ids) this.join(id, this.ids);
    this.run(settleMs);
  }

  /** Injects a message, to simulate one that's forged or long delayed. */
  hear(id: NodeId, from: NodeId, updates: readonly Partial<MemberUpdate>[]): void {
    const { own } = this.#machine(from);
    this.#machine(id).host.message(
      from,
      {
        kind: 'news',
        me: { state: 'alive', incarnation: own, info: {} },
        updates: updates.map((update) => ({ ...BLANK, ...update })),
      },
      millis(0),
    );
  }

  /** Calls `listener` for every membership update that any node receives from now on. Requires the `encode` option. */
  listen(listener: (update: MemberUpdate) => void): void {
    this.#listener = listener;
  }

  kill(id: NodeId): void {
    this.#machine(id).node.kill();
  }

  suspend(id: NodeId): void {
    this.#machine(id).node.suspend();
  }

  resume(id: NodeId): void {
    this.#machine(id).node.resume();
  }

  /** Blocks a node's event loop, so that it handles events only once every `lateMs`. */
  burn(id: NodeId, { lateMs, forMs }: { readonly lateMs: number; readonly forMs: number }): void {
    const { busy } = this.#machine(id);
    const until = this.now + forMs;
    const burst = (): void => {
      busy.turn();
      if (this.now >= until) return;
      busy.block();
      this.network.queue.schedule(this.now + lateMs, burst);
    };
    busy.block();
    this.network.queue.schedule(this.now + lateMs, burst);
  }

  faults(...faults: readonly LinkFault[]): void {
    this.links.set(faults);
  }

  /** Drops each message with this probability. */
  lose(share: number): void {
    this.faults({ action: { kind: 'loss', share }, nodes: this.ids });
  }

  /** Partitions these nodes from the rest. */
  cut(nodes: readonly NodeId[], direction: 'both' | 'in' | 'out' = 'both'): void {
    this.faults({ action: { kind: 'partition', direction }, nodes });
  }

  /** Drops every message from one node to another. */
  block(from: NodeId, to: NodeId): void {
    this.#blocked.add(`${from} ${to}`);
  }

  run(forMs: number): void {
    const until = this.now + forMs;
    const { queue } = this.network;
    while (queue.nextAt <= until) queue.runNext();
    // Schedule a no-op so that time advances even if there are no events.
    queue.schedule(until, () => {});
    while (queue.now < until) queue.runNext();
  }

  /**
   * Runs until a condition holds, rechecking it whenever a node emits an event.
   * @returns The elapsed time, or undefined on timeout.
   */
  runUntil(holds: () => boolean, forMs: number): number | undefined {
    const [from, until] = [this.now, this.now + forMs];
    const { queue } = this.network;
    for (let told = -1; told === this.noted.length || !holds();) {
      told = this.noted.length;
      if (queue.nextAt > until) return undefined;
      queue.runNext();
    }
    return this.now - from;
  }

  /** Returns the members that a node considers alive or suspect. */
  living(id: NodeId): readonly NodeId[] {
    return this.process(id)
      .members.map((member) => member.id)
      .toSorted();
  }

  /** Returns whether each of these nodes lists all the others as members, and no one else. */
  agree(ids: readonly NodeId[] = this.ids): boolean {
    const wanted = new Set(ids);
    return ids.every((id) => {
      const { members } = this.process(id);
      return members.length === ids.length - 1 && members.every((member) => wanted.has(member.id));
    });
  }

  /** Returns the events at or after time `since` that report any member listed in `about` as being in `state`. */
  states(
    state: string,
    { since = 0, about = this.ids }: { since?: number; about?: readonly NodeId[] } = {},
  ): readonly ObservedMembershipEvent[] {
    return this.noted.filter(
      ({ at, fact }) =>
        fact.kind === 'member' &&
        fact['state'] === state &&
        at >= since &&
        about.some((id) => id === fact['id']),
    );
  }

  #machine(id: NodeId): Machine {
    const machine = this.#machines.get(id);
    if (machine === undefined) throw new Error(`${id} does not run`);
    return machine;
  }
}
