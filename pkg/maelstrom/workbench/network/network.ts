/**
 * Simulates the network between nodes, clients, and services, with latency, one-way and two-way partitions, loss, and
 * duplication. It's a state machine driven by the scheduler's clock. Source: Maelstrom's `net.clj`.
 *
 * As in Maelstrom, each recipient has a queue ordered by deadline and handles one message at a time. If the recipient
 * is partitioned from the sender when it dequeues a message, the message is dropped. Otherwise, the message is received
 * at its deadline. As a result, links aren't FIFO, and a message dequeued before a partition starts still arrives. A
 * recipient waits for the message that it has dequeued, which holds up newer messages with earlier deadlines, even
 * those from clients. We keep this last quirk so that our latencies are comparable to Maelstrom's published figures.
 */
import type { Random } from '../../../core/random.ts';
import type { AnyMessage } from '../../message.ts';
import { PriorityQueue } from '../../../core/priority-queue.ts';
import type { TaskScheduler } from '../scheduler.ts';
import { RoutedMessage, type SourceLine } from './routed-message.ts';
import { sampleLatency, type Latency } from './latency.ts';
import type { MessageRecorder } from './message-recorder.ts';
import type { DropReason } from '../journal.ts';
import type { Grudges } from '../nemesis/grudges.ts';

type Receive = (envelope: RoutedMessage) => void;

interface NetworkOptions {
  readonly scheduler: TaskScheduler;
  readonly latency: Latency;
  readonly random: Random;
  readonly recorder: MessageRecorder;
  /** The node IDs. Loss and duplication only affect messages between nodes, not client or service traffic. */
  readonly nodes: ReadonlySet<string>;
}

interface Endpoint {
  readonly receive: Receive;
  readonly queue: PriorityQueue<QueuedMessage>;
  busy: boolean;
  /** Whether the node has been killed and can't receive messages. */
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
  /** For each active fault, the senders whose messages each node drops. */
  readonly #cuts = new Map<string, Grudges>();
  /** The loss and duplication probabilities for messages between nodes. */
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

  /** Removes an endpoint. Any messages in flight to it are never delivered. */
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

  /** Drops all messages to a crashed endpoint, including those in flight, until the endpoint is registered again. */
  markDead(endpoint: string): void {
    const found = this.#endpoints.get(endpoint);
    if (found === undefined) return;
    found.dead = true;
    for (let next = found.queue.pop(); next !== undefined; next = found.queue.pop()) {
      this.#drop(next.envelope, 'dead');
    }
  }

  /** Cuts the links in `grudges` until `heal` is called with the same fault name. */
  cut(fault: string, grudges: Grudges): void {
    this.#cuts.set(fault, grudges);
  }

  heal(fault: string): void {
    this.#cuts.delete(fault);
  }

  /** @param source The original output line, if a node sent the message. */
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
    const deadline = scheduler.now + sampleLatency(latency, src, dest, random);
    endpoint.queue.push(deadline, { envelope, deadline });
    if (!endpoint.busy) this.#takeNext(dest, endpoint);
  }

  /** Schedules delivery of the next queued message, first dropping any that a partition blocks. */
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
