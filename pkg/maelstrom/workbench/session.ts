/**
 * A session drives one run, from starting the nodes to completing the last operation. It's a state machine on the
 * scheduler's clock. It accesses nodes through a `NodePort`, so it works with both real and simulated programs. The
 * phases follow Maelstrom's `core.clj` and `db.clj`.
 */
import { jsonText } from '../json.ts';
import { Random } from '../../core/random.ts';
import type { Body } from '../message.ts';
import { RpcClient, type RpcResult } from './clients/rpc-client.ts';
import { type RpcDefinition, validateReply } from './clients/rpc.ts';
import { HistoryWriter } from './history-writer.ts';
import { Nemesis } from './nemesis/nemesis.ts';
import type { RoutedMessage } from './network/routed-message.ts';
import { Network } from './network/network.ts';
import { MessageRecorder } from './network/message-recorder.ts';
import { parseNodeLine, quoteUnfinished } from './node-line.ts';
import { ProtocolWarnings, type ProtocolWarning } from './protocol-warnings.ts';
import { TaskScheduler } from './scheduler.ts';
import type { NodePort, SessionOutcome, SessionPhase, SessionObserver } from './session-events.ts';
import { startServices } from './services.ts';
import type { TestSettings } from './settings.ts';
import { BounceDetector } from './bounce-detector.ts';
import { StormDetector } from './storm-detector.ts';
import { Workers } from './workers.ts';
import type { WorkloadPlan, Workload } from './workloads/workload.ts';

interface SessionOptions {
  readonly settings: TestSettings;
  readonly workload: Workload;
  readonly port: NodePort;
  readonly observer: SessionObserver;
}

/** The `init` RPC. Like Maelstrom, we check only the `type` field of the response. */
const INIT: RpcDefinition = { type: 'init', doc: '', request: {}, reply: {}, open: true };
const INIT_TIMEOUT_MS = 10_000;
const SETUP_TIMEOUT_MS = 5000;

export class Session {
  readonly scheduler = new TaskScheduler();
  readonly history = new HistoryWriter();
  readonly recorder: MessageRecorder;
  readonly oddities: ProtocolWarnings;
  readonly #options: SessionOptions;
  readonly #network: Network;
  readonly #storms: StormDetector;
  readonly #bounces = new BounceDetector();
  readonly #nemesis: Nemesis;
  readonly #workers: Workers;
  readonly #plan: WorkloadPlan;
  readonly #nodes: ReadonlySet<string>;
  readonly #lineCounts = new Map<string, number>();
  /** A counter per node, incremented on each start or kill. It lets us ignore responses that predate a restart. */
  readonly #incarnations = new Map<string, number>();
  #clientCount = 0;
  #phase: SessionPhase = 'starting';
  #outcome: SessionOutcome | undefined;

  constructor(options: SessionOptions) {
    this.#options = options;
    const { settings, workload, observer } = options;
    const random = Random.fromSeed(settings.seed);
    const { scheduler, history } = this;
    this.#nodes = new Set(settings.nodes);
    this.recorder = new MessageRecorder((event) => observer.message(event));
    this.oddities = new ProtocolWarnings((node, kind, example) =>
      observer.oddity(node, kind, example),
    );
    this.#network = new Network({
      scheduler,
      latency: settings.latency,
      random: random.fork('network'),
      recorder: this.recorder,
      nodes: this.#nodes,
    });
    this.#storms = new StormDetector(settings.nemesis.includes('pause'));
    this.#plan = workload.plan(settings, random.fork('generator'));
    this.#workers = new Workers({
      settings,
      workload,
      random: random.fork('workers'),
      scheduler,
      history,
      openClient: () => this.#openClient(),
      onOddity: (kind, envelope, description) => this.#recordOddity(kind, envelope, description),
    });
    this.#nemesis = this.#createNemesis(random.fork('nemesis'));
    startServices(this.#network, random.fork('services'), (envelope) => {
      const { dest, body } = envelope.message;
      const text = `sent ${jsonText(body.type)} to ${dest}, but that service never sends requests. Don't pass responses to your request handlers.`;
      this.#recordOddity('reply-to-service', envelope, text);
    });
  }

  /** How the run ended, or undefined while it's still running. Once it's set, the history is complete. */
  get outcome(): SessionOutcome | undefined {
    return this.#outcome;
  }

  get phase(): SessionPhase {
    return this.#phase;
  }

  /** Starts all nodes, and starts running operations once every node is ready. */
  start(): void {
    const { nodes } = this.#options.settings;
    for (const node of nodes) this.#launch(node);
    const ready = afterCalls(nodes.length, () => this.#setUp());
    for (const node of nodes) this.#sendInit(node, ready);
  }

  /** Handles a line that a node has written to stdout. */
  fromNode(node: string, text: string): void {
    if (this.#outcome !== undefined) return;
    const line = (this.#lineCounts.get(node) ?? 0) + 1;
    this.#lineCounts.set(node, line);
    const parsed = parseNodeLine(text);
    if (parsed.kind === 'malformed') {
      this.oddities.add(node, 'malformed', line, parsed.reason);
      return;
    }
    const { src, dest, body } = parsed.message;
    if (src !== node)
      this.oddities.add(node, 'foreign-source', line, `src must be ${node}, but got ${src}`);
    if (this.#network.hasEndpoint(dest)) {
      this.#network.send(parsed.message, { line, text: parsed.text });
      this.#storms.record(body.type);
      if (this.#nodes.has(dest)) this.#bounces.recordSend(node, body.type, this.scheduler.now);
      this.#checkBacklog(node);
      this.#checkBacklog(dest);
    } else if (this.#wasClient(dest)) {
      this.oddities.add(node, 'late-reply', line, `client ${dest} has already disconnected`);
    } else {
      this.oddities.add(node, 'unknown-destination', line, `destination ${dest} doesn't exist`);
    }
  }

  /** Ends the run because a node exited unexpectedly or can't run. */
  nodeFailed(node: string, reason: string): void {
    this.#end({ kind: 'broken', node, reason: `${node} ${reason}` });
  }

  interrupt(reason: string): void {
    this.#end({ kind: 'interrupted', reason });
  }

  #checkBacklog(node: string): void {
    const backlog = this.#network.backlog(node) + (this.#options.port.backlog?.(node) ?? 0);
    const storm = this.#storms.check(backlog, this.history.invoked, this.scheduler.now);
    if (storm !== undefined) this.nodeFailed(node, storm);
  }

  #checkBounces(): void {
    const isInFlight = [...this.#nodes].some((node) => this.#network.backlog(node) > 0);
    const node = this.#bounces.bouncingNode(this.scheduler.now, isInFlight);
    if (node === undefined) return;
    const text =
      'messages were still flowing after the recovery time, with no timer or request behind them. Check whether nodes forward or respond to messages that they have already seen.';
    this.oddities.add(node, 'bouncing', undefined, text);
  }

  #setUp(): void {
    const { settings, workload } = this.#options;
    const body = workload.setup?.(settings);
    // Skip the client IDs that setup requests would have used, so that later clients are numbered as in Maelstrom.
    if (body === undefined) {
      this.#clientCount += settings.nodes.length;
      this.#runMainPhase();
      return;
    }
    const ready = afterCalls(settings.nodes.length, () => this.#runMainPhase());
    for (const node of settings.nodes) this.#sendSetup(node, body, ready);
  }

  #runMainPhase(): void {
    const { timeLimitMs, recoveryMs } = this.#options.settings;
    const { final, main } = this.#plan;
    this.#enter('running');
    this.#nemesis.start();
    this.scheduler.after(timeLimitMs, () => this.#nemesis.freeze());
    this.#workers.runMainPhase(main, this.scheduler.now + timeLimitMs, () => {
      this.#nemesis.stop();
      if (final === undefined) return this.#end({ kind: 'completed' });
      this.#enter('recovering');
      this.scheduler.after(recoveryMs, () => this.#runFinalPhase(final));
    });
  }

  #runFinalPhase(final: NonNullable<WorkloadPlan['final']>): void {
    if (this.#outcome !== undefined) return;
    this.#checkBounces();
    this.#enter('finishing');
    this.#workers.runFinalPhase(final, () => this.#end({ kind: 'completed' }));
  }

  #end(outcome: SessionOutcome): void {
    if (this.#outcome !== undefined) return;
    this.#outcome = outcome;
    this.#enter('ended');
  }

  #enter(phase: SessionPhase): void {
    this.#phase = phase;
    this.#options.observer.phase(phase);
  }

  #launch(node: string): void {
    const { port } = this.#options;
    this.#incarnations.set(node, (this.#incarnations.get(node) ?? 0) + 1);
    this.#network.register(node, (envelope) => {
      this.#bounces.recordDelivery(node, this.#nodes.has(envelope.message.src), this.scheduler.now);
      port.deliver(node, envelope);
    });
    port.start(node);
  }

  /** Restarts a node and sends it the same init and setup requests that it got at the start of the run. */
  #relaunch(node: string): void {
    const { settings, workload } = this.#options;
    this.#launch(node);
    this.#sendInit(node, () => {
      const body = workload.setup?.(settings);
      if (body !== undefined) this.#sendSetup(node, body, () => {});
    });
  }

  #sendInit(node: string, then: () => void): void {
    const body = { type: 'init', node_id: node, node_ids: this.#options.settings.nodes };
    this.#request(node, INIT, body, INIT_TIMEOUT_MS, then);
  }

  #sendSetup(node: string, body: Body, then: () => void): void {
    const rpc = this.#options.workload.rpcs.find(({ type }) => type === body.type);
    if (rpc !== undefined) this.#request(node, rpc, body, SETUP_TIMEOUT_MS, then);
  }

  /** Sends an init or setup request from a dedicated client. If the request fails, the run ends. */
  #request(
    node: string,
    rpc: RpcDefinition,
    body: Body,
    timeoutMs: number,
    then: () => void,
  ): void {
    const client = this.#openClient();
    const incarnation = this.#incarnations.get(node);
    client.request({ dest: node, body, timeoutMs }, (answer) => {
      client.close();
      if (this.#outcome !== undefined || this.#incarnations.get(node) !== incarnation) return;
      const reason = describeSetupFailure(rpc, answer, timeoutMs, this.#unfinished(node));
      if (reason === undefined) then();
      else this.nodeFailed(node, reason);
    });
  }

  #openClient(): RpcClient {
    return new RpcClient({
      endpoint: `c${this.#clientCount++}`,
      network: this.#network,
      scheduler: this.scheduler,
      onOddity: (kind, envelope, description) => this.#recordOddity(kind, envelope, description),
      onTimeout: (node) => {
        const text = this.#unfinished(node);
        if (text !== '') this.oddities.add(node, 'unfinished', undefined, quoteUnfinished(text));
      },
    });
  }

  #unfinished(node: string): string {
    return this.#options.port.unfinished?.(node) ?? '';
  }

  /** Records a protocol warning if a node sent the message. Nodes aren't to blame for a service's late response. */
  #recordOddity(kind: ProtocolWarning, envelope: RoutedMessage, description: string): void {
    const { src } = envelope.message;
    if (this.#nodes.has(src)) this.oddities.add(src, kind, envelope.line, description);
  }

  #wasClient(endpoint: string): boolean {
    const [, number] = /^c(\d+)$/.exec(endpoint) ?? [];
    return number !== undefined && Number(number) < this.#clientCount;
  }

  #createNemesis(random: Random): Nemesis {
    const { settings, port, observer } = this.#options;
    return new Nemesis({
      faults: settings.nemesis,
      nodes: settings.nodes,
      intervalMs: settings.nemesisIntervalMs,
      random,
      scheduler: this.scheduler,
      network: this.#network,
      control: {
        kill: (node) => {
          port.kill(node);
          this.#network.markDead(node);
          this.#incarnations.set(node, (this.#incarnations.get(node) ?? 0) + 1);
        },
        restart: (node) => this.#relaunch(node),
        pause: (node) => port.pause(node),
        resume: (node) => port.resume(node),
      },
      observe: (f, value) => {
        this.history.add({ process: 'nemesis', type: 'info', f, value }, this.scheduler.now);
        observer.fault(f, jsonText(value));
      },
    });
  }
}

/** Returns a function that has to be called `count` times before it calls `then`. */
function afterCalls(count: number, then: () => void): () => void {
  let left = count;
  return () => {
    if (--left === 0) then();
  };
}

/**
 * Explains why the response to an init or setup request is missing or invalid. Returns undefined if it's valid.
 * @param unfinished The node's output after its last complete line.
 */
function describeSetupFailure(
  rpc: RpcDefinition,
  answer: RpcResult,
  timeoutMs: number,
  unfinished: string,
): string | undefined {
  if ('failure' in answer) {
    const timeout = `didn't respond to ${rpc.type} within ${timeoutMs} ms`;
    return unfinished === ''
      ? `${timeout}. Make sure it reads stdin line by line and flushes stdout.`
      : `${timeout}. It wrote ${quoteUnfinished(unfinished)}. Print a newline after each message.`;
  }
  const { body } = answer.reply.message;
  if (body.type === 'error') return `responded to ${rpc.type} with an error: ${jsonText(body)}`;
  const problem = validateReply(rpc, body);
  return problem === undefined ? undefined : `sent an invalid response: ${problem}`;
}
