/**
 * A test harness that simulates and observes any protocol in `pkg/algorithms/gossip`. As in real runs, network faults
 * use link rules and a `LinkSwitch`. Machines can also be killed, paused, and resumed.
 */
import { millis, nodeId, type NodeId } from '../../../pkg/core/ids.ts';
import type { Json } from '../../../pkg/core/json.ts';
import type { Fact } from '../../../pkg/core/process.ts';
import { Random } from '../../../pkg/core/random.ts';
import { linkRules, type NetworkFaults } from '../../../pkg/faults/link-rules.ts';
import { LinkSwitch } from '../../../pkg/faults/link-switch.ts';
import type { FanOutPolicy } from '../../../pkg/algorithms/gossip/fan-out.ts';
import {
  PEERS,
  PUBLISH,
  type Gossip,
  type GossipOptions,
} from '../../../pkg/algorithms/gossip/gossip.ts';
import type { RumorId } from '../../../pkg/algorithms/gossip/rumor.ts';
import { Host, type HostMessage } from '../../../pkg/host/host.ts';
import type { Transport } from '../../../pkg/host/transport.ts';
import { SimNetwork } from '../../../pkg/sim/sim-network.ts';
import type { SimNode } from '../../../pkg/sim/sim-node.ts';

export interface GossipRigOptions<M extends HostMessage> {
  readonly n: number;
  readonly seed: number;
  readonly make: (options: GossipOptions) => Gossip<M>;
  readonly parse: (body: unknown) => M | undefined;
  readonly fanOut?: FanOutPolicy;
  readonly latencyMs?: { readonly min: number; readonly max: number };
  readonly faults?: Partial<NetworkFaults>;
  /** Skips message serialization. Events are counted but not stored, unless `keepsFacts` is set. */
  readonly fast?: boolean;
  readonly keepsFacts?: boolean;
  /** Returns the extra delay for a message, in milliseconds. */
  readonly slow?: (body: M) => number;
  /** Called for every message as it's sent, before faults are applied. */
  readonly onSend?: (message: { from: NodeId; to: NodeId; body: M; at: number }) => void;
}

const NO_FAULTS: NetworkFaults = {
  delay: { kind: 'constant', ms: 0 },
  loss: 0,
  duplicate: 0,
  reorder: 0,
};

/** The components of one simulated node. */
export interface GossipNode<M extends HostMessage> {
  readonly id: NodeId;
  readonly machine: SimNode<M>;
  readonly host: Host<M>;
  readonly process: Gossip<M>;
}

export interface ObservedGossipEvent {
  readonly node: NodeId;
  readonly at: number;
  readonly fact: Fact;
}

export class GossipRig<M extends HostMessage> {
  readonly ids: readonly NodeId[];
  readonly network: SimNetwork<M>;
  readonly nodes = new Map<NodeId, GossipNode<M>>();
  /** All recorded events, in order. In `fast` mode, this stays empty unless `keepsFacts` is set. */
  readonly facts: ObservedGossipEvent[] = [];
  readonly #about = new Map<RumorId, ObservedGossipEvent[]>();
  /** The number of events of each kind. */
  readonly counted = new Map<string, number>();
  /** How many messages of each kind were sent. */
  readonly sent = new Map<string, number>();
  /** Controls link faults that start and end during the simulation. */
  readonly switch = new LinkSwitch();
  readonly #options: GossipRigOptions<M>;
  readonly #random: Random;
  #incarnations = 0;

  constructor(options: GossipRigOptions<M>) {
    this.#options = options;
    this.#random = Random.fromSeed(options.seed);
    this.ids = Array.from({ length: options.n }, (_, index) => nodeId(`n${index + 1}`));
    this.network = new SimNetwork<M>({
      random: this.#random.fork('sim'),
      latencyMs: options.latencyMs ?? { min: 0.2, max: 2 },
      parse: (body) => {
        const parsed = options.parse(body);
        if (parsed === undefined) throw new Error(`not understood: ${JSON.stringify(body)}`);
        return parsed;
      },
      fast: options.fast ?? false,
    });
    for (const id of this.ids) this.add(id);
  }

  /**
   * Adds a node, or replaces a crashed node's process.
   * @param peers The nodes that it knows about.
   */
  add(id: NodeId, peers: readonly NodeId[] = this.ids): GossipNode<M> {
    const { make, fanOut = { kind: 'log2' } } = this.#options;
    const machine = this.network.add(id);
    this.#incarnations += 1;
    const origin = this.nodes.has(id) ? `${id}.${this.#incarnations}` : id;
    const process = make({ self: id, origin, peers, fanOut, random: this.#random.fork(origin) });
    const node = { id, machine, process, host: this.#host(id, machine, process) };
    this.nodes.set(id, node);
    node.host.start();
    return node;
  }

  get now(): number {
    return this.network.queue.now;
  }

  get(id: NodeId): GossipNode<M> {
    const node = this.nodes.get(id);
    if (node === undefined) throw new Error(`there is no ${id}`);
    return node;
  }

  /** Starts a rumor and returns its ID. */
  publish(id: NodeId, payload: Json = 'news'): RumorId {
    const { host } = this.get(id);
    let named: RumorId = '';
    this.#published = (rumor) => (named = rumor);
    host.command(PUBLISH, { payload });
    return named;
  }

  /** Sends the list of peers to the nodes in `to`. */
  tellPeers(peers: readonly NodeId[], to: readonly NodeId[] = this.living()): void {
    for (const id of to) this.get(id).host.command(PEERS, { ids: peers });
  }

  kill(id: NodeId): void {
    this.get(id).machine.kill();
  }

  living(): NodeId[] {
    return [...this.nodes.values()].filter(({ machine }) => !machine.dead).map(({ id }) => id);
  }

  /** Runs until the given time, or until no events remain. */
  runUntil(at: number): void {
    while (this.network.queue.nextAt <= at) this.network.queue.runNext();
  }

  /** Advances the simulation by exactly `ms`, even if it runs out of events earlier. */
  runFor(ms: number): void {
    const at = this.now + ms;
    this.network.queue.schedule(at, () => {});
    this.runUntil(at);
  }

  /** Runs until no events remain, and throws if that takes more than `eventsMax` events. */
  runOut(eventsMax = 5_000_000): void {
    for (let events = 0; this.network.queue.runNext(); events++) {
      if (events > eventsMax)
        throw new Error(`no end after ${eventsMax} events, at ${this.now} ms`);
    }
  }

  /** Runs until `count` events of this kind have occurred. Returns false if the simulation ends first. */
  runToCount(kind: string, count: number): boolean {
    while ((this.counted.get(kind) ?? 0) < count) if (!this.network.queue.runNext()) return false;
    return true;
  }

  /** Returns the events of one kind, optionally filtered by rumor. */
  of(kind: string, rumor?: RumorId): ObservedGossipEvent[] {
    const facts = rumor === undefined ? this.facts : this.about(rumor);
    return facts.filter(({ fact }) => fact.kind === kind);
  }

  /** Returns all events for one rumor, in order. */
  about(rumor: RumorId): readonly ObservedGossipEvent[] {
    return this.#about.get(rumor) ?? [];
  }

  /** Discards the recorded events, but keeps their counts. */
  forget(): void {
    this.facts.length = 0;
    this.#about.clear();
  }

  /** Returns the nodes that delivered a rumor, in order, with one entry per delivery. */
  whoDelivered(rumor: RumorId): NodeId[] {
    return this.of('deliver', rumor).map(({ node }) => node);
  }

  /** Returns how many messages of this kind were sent. */
  count(kind: string): number {
    return this.sent.get(kind) ?? 0;
  }

  #published: (rumor: RumorId) => void = () => {};

  #keep(seen: ObservedGossipEvent): void {
    this.facts.push(seen);
    const { id } = seen.fact;
    if (typeof id !== 'string') return;
    const known = this.#about.get(id);
    if (known === undefined) this.#about.set(id, [seen]);
    else known.push(seen);
  }

  #host(id: NodeId, machine: SimNode<M>, process: Gossip<M>): Host<M> {
    const { fast = false, keepsFacts = !fast, faults, slow, onSend } = this.#options;
    return new Host<M>({
      process: {
        step: (event, now) => {
          const effects = process.step(event, now);
          for (const effect of effects) {
            if (effect.kind !== 'send') continue;
            this.sent.set(effect.body.kind, (this.sent.get(effect.body.kind) ?? 0) + 1);
            onSend?.({ from: id, to: effect.to, body: effect.body, at: this.now });
          }
          return effects;
        },
        view: () => process.view(),
      },
      peers: [],
      transport: slow === undefined ? machine : slowly(machine, slow),
      clock: machine,
      record: (fact) => {
        this.counted.set(fact.kind, (this.counted.get(fact.kind) ?? 0) + 1);
        if (fact.kind === 'publish' && typeof fact['id'] === 'string') this.#published(fact['id']);
        if (keepsFacts) this.#keep({ node: id, at: this.now, fact });
      },
      recordMessages: false,
      ...(fast && faults === undefined
        ? {}
        : {
            rulesTo: (to: NodeId) => [
              ...linkRules({ ...NO_FAULTS, ...faults }, this.#random, { from: id, to }),
              this.switch.rule({ from: id, to }, this.#random.fork(`switch:${id}>${to}`)),
            ],
          }),
    });
  }
}

/** Wraps a transport to add extra delay to some messages. */
function slowly<M>(transport: Transport<M>, slow: (body: M) => number): Transport<M> {
  return {
    send: (to, body, holdMs) => transport.send(to, body, millis(holdMs + slow(body))),
    congested: () => transport.congested(),
    pause: (paused) => transport.pause(paused),
    bind: (handlers) => transport.bind(handlers),
  };
}
