/**
 * The network between nodes, clients and services: latency, partitions in one or both directions, loss and duplication.
 * A state machine over the scheduler's time. Source: Maelstrom's `net.clj`.
 *
 * As in Maelstrom, each recipient has a queue ordered by deadline, and processes one message at a time. It takes the
 * first message of its queue. If the sender is cut off the message is dropped, otherwise the recipient waits for its
 * deadline and receives it. So links are not FIFO, and a message that was taken before a partition begins still
 * arrives. A message that is sent later with an earlier deadline, even by a client, waits behind the message that was
 * taken. This last quirk is kept on purpose, as it affects all published latencies.
 */
import type { Random } from '../../../core/random.ts';
import type { AnyMessage } from '../../message.ts';
import { PriorityQueue } from '../../../core/priority-queue.ts';
import type { TaskScheduler } from '../scheduler.ts';
import { RoutedMessage, type SourceLine } from './routed-message.ts';
import { drawLatency, type Latency } from './latency.ts';
import type { MessageRecorder } from './message-recorder.ts';
import type { DropReason } from '../journal.ts';
import type { Grudges } from '../nemesis/grudges.ts';

type Receive = (envelope: RoutedMessage) => void;

interface NetworkOptions {
  readonly scheduler: TaskScheduler;
  readonly latency: Latency;
  readonly random: Random;
  readonly recorder: MessageRecorder;
  /** Only messages between nodes are lost or duplicated, not those of clients and services. */
  readonly nodes: ReadonlySet<string>;
}

interface Endpoint {
  readonly receive: Receive;
  readonly queue: PriorityQueue<QueuedMessage>;
  busy: boolean;
  /** The node was killed, and cannot receive anything. */
  dead: boolean;
}

interface QueuedMessage {
  readonly envelope: RoutedMessage;
  readonly deadline: number;
}

export class Network {
  readonly #options: NetworkOptions;
  readonly #faultRandom: Random;
  readonly #endpoints = new Map<string, Endpoint>();
  #nextId = 0;
  /** The grudges of each active fault. */
  readonly #cuts = new Map<string, Grudges>();
  /** The probabilities of loss and duplication for messages between nodes. */
  loss = 0;
  duplication = 0;

  constructor(options: NetworkOptions) {
    this.#options = options;
    this.#faultRandom = options.random.fork('faults');
  }

  register(endpoint: string, receive: Receive): void {
    const queue = new PriorityQueue<QueuedMessage>();
    this.#endpoints.set(endpoint, { receive, queue, busy: false, dead: false });
  }

  /** Removes an endpoint. Messages in transit to it are never received. */
  unregister(endpoint: string): void {
    this.#endpoints.delete(endpoint);
  }

  hasEndpoint(endpoint: string): boolean {
    return this.#endpoints.has(endpoint);
  }

  /** The number of messages in flight to an endpoint. */
  backlog(endpoint: string): number {
    return this.#endpoints.get(endpoint)?.queue.size ?? 0;
  }

  /** Drops all messages to a dead endpoint, including those in transit, until it is registered again. */
  markDead(endpoint: string): void {
    const found = this.#endpoints.get(endpoint);
    if (found === undefined) return;
    found.dead = true;
    for (let next = found.queue.pop(); next !== undefined; next = found.queue.pop()) {
      this.#drop(next.envelope, 'dead');
    }
  }

  /** Cuts links on behalf of a fault, until `heal` is called for that fault. */
  cut(fault: string, grudges: Grudges): void {
    this.#cuts.set(fault, grudges);
  }

  heal(fault: string): void {
    this.#cuts.delete(fault);
  }

  /** @param source The original line, for messages of nodes. */
  send(message: AnyMessage, source?: SourceLine): void {
    const id = this.#nextId++;
    const envelope = new RoutedMessage(id, message, source);
    this.#options.recorder.record('send', this.#options.scheduler.now, envelope);
    const { nodes } = this.#options;
    const isBetweenNodes = nodes.has(message.src) && nodes.has(message.dest);
    if (isBetweenNodes && this.loss > 0 && this.#faultRandom.chance(this.loss)) {
      this.#drop(envelope, 'loss');
      return;
    }
    this.#enqueue(envelope);
    const twice =
      isBetweenNodes && this.duplication > 0 && this.#faultRandom.chance(this.duplication);
    if (twice) this.#enqueue(envelope);
  }

  #enqueue(envelope: RoutedMessage): void {
    const { scheduler, latency, random } = this.#options;
    const { src, dest } = envelope.message;
    const endpoint = this.#endpoints.get(dest);
    if (endpoint === undefined || endpoint.dead) {
      this.#drop(envelope, 'dead');
      return;
    }
    const deadline = scheduler.now + drawLatency(latency, src, dest, random);
    endpoint.queue.push(deadline, { envelope, deadline });
    if (!endpoint.busy) this.#takeNext(dest, endpoint);
  }

  /** The recipient takes the first message of its queue whose sender is not cut off. */
  #takeNext(name: string, endpoint: Endpoint): void {
    for (;;) {
      const next = endpoint.queue.pop();
      endpoint.busy = next !== undefined;
      if (next === undefined) return;
      if (this.#isCut(next.envelope.message)) {
        this.#drop(next.envelope, 'partition');
        continue;
      }
      this.#options.scheduler.at(next.deadline, () => {
        this.#deliver(name, endpoint, next.envelope);
      });
      return;
    }
  }

  #deliver(name: string, endpoint: Endpoint, envelope: RoutedMessage): void {
    if (endpoint.dead || this.#endpoints.get(name) !== endpoint) {
      this.#drop(envelope, 'dead');
      return;
    }
    this.#options.recorder.record('recv', this.#options.scheduler.now, envelope);
    endpoint.receive(envelope);
    this.#takeNext(name, endpoint);
  }

  #isCut({ src, dest }: AnyMessage): boolean {
    for (const grudges of this.#cuts.values()) {
      if (grudges.get(dest)?.has(src) === true) return true;
    }
    return false;
  }

  #drop(envelope: RoutedMessage, reason: DropReason): void {
    this.#options.recorder.drop(reason, this.#options.scheduler.now, envelope);
  }
}
