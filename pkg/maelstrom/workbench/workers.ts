/**
 * Runs client operations. Each worker performs one operation at a time, and worker w always talks to node w mod N.
 * If an operation's outcome is unknown, its worker gets a new process ID. Source: Jepsen, `generator/interpreter.clj`.
 */
import type { BigJson } from '../json.ts';
import type { Random } from '../../core/random.ts';
import type { AnyBody, Body } from '../message.ts';
import { RequestFailure } from './clients/request-failure.ts';
import type { RpcResult, RpcClient } from './clients/rpc-client.ts';
import { validateReply } from './clients/rpc.ts';
import {
  isWait,
  type Generator,
  type NextAction,
  type Invocation,
} from './generators/generator.ts';
import type { HistoryWriter } from './history-writer.ts';
import type { Op } from './history.ts';
import type { RoutedMessage } from './network/routed-message.ts';
import type { ProtocolWarning } from './protocol-warnings.ts';
import type { Cancel, TaskScheduler } from './scheduler.ts';
import type { TestSettings } from './settings.ts';
import type { OperationProgram, Workload, WorkloadClient } from './workloads/workload.ts';

interface WorkersOptions {
  readonly settings: TestSettings;
  readonly workload: Workload;
  readonly random: Random;
  readonly scheduler: TaskScheduler;
  readonly history: HistoryWriter;
  readonly openClient: () => RpcClient;
  readonly onOddity: (kind: ProtocolWarning, envelope: RoutedMessage, description: string) => void;
}

interface Worker {
  readonly index: number;
  readonly node: string;
  process: number;
  busy: boolean;
  /**
   * The worker's client, created on first use. Unless the workload is `reusable`, we replace the client after any
   * operation whose outcome is unknown.
   */
  client: { readonly rpc: RpcClient; readonly program: WorkloadClient } | undefined;
}

/** The state of the main or final phase. */
interface WorkPhase {
  readonly generator: Generator;
  /** The maximum gap between operations. Each gap is drawn uniformly from 0 to this value. */
  readonly gapMsMax: number;
  readonly untilMs: number;
  readonly onEnd: () => void;
  /** When the next operation is due. */
  dueMs: number;
  exhausted: boolean;
  /** The currently scheduled wake-up, if any. */
  wakeUp: { readonly atMs: number; readonly cancel: Cancel } | undefined;
}

/** The default request timeout. */
const TIMEOUT_MS = 5000;
const MS_PER_SECOND = 1000;

export class Workers {
  readonly #options: WorkersOptions;
  readonly #workers: readonly Worker[];
  readonly #timeoutMs: number;
  #phase: WorkPhase | undefined;
  #dispatching = false;

  constructor(options: WorkersOptions) {
    this.#options = options;
    const { concurrency, nodes } = options.settings;
    this.#workers = Array.from({ length: concurrency }, (_, index) => {
      const node = nodes[index % nodes.length] ?? '';
      return { index, node, process: index, busy: false, client: undefined };
    });
    this.#timeoutMs = options.workload.timeoutMs?.(options.settings) ?? TIMEOUT_MS;
  }

  /**
   * Performs operations at the configured rate until `untilMs`, and then waits for those in progress.
   * @param onEnd Called once, when all workers have finished.
   */
  runMainPhase(generator: Generator, untilMs: number, onEnd: () => void): void {
    const { rate } = this.#options.settings;
    const gapMsMax = rate === 0 ? Infinity : (2 * MS_PER_SECOND) / rate;
    this.#begin({ generator, gapMsMax, untilMs, onEnd });
  }

  /** Performs operations back to back until the generator is exhausted. */
  runFinalPhase(generator: Generator, onEnd: () => void): void {
    this.#begin({ generator, gapMsMax: 0, untilMs: Infinity, onEnd });
  }

  #begin(phase: Pick<WorkPhase, 'generator' | 'gapMsMax' | 'untilMs' | 'onEnd'>): void {
    const { scheduler } = this.#options;
    const first = phase.gapMsMax === Infinity ? Infinity : scheduler.now;
    this.#phase = { ...phase, dueMs: first, exhausted: false, wakeUp: undefined };
    if (phase.untilMs < Infinity) scheduler.at(phase.untilMs, () => this.#dispatch());
    this.#dispatch();
  }

  /** Starts every operation that's due. Called when a worker becomes idle and when the next operation is due. */
  #dispatch(): void {
    const phase = this.#phase;
    // Guard against reentry, which happens when an operation completes synchronously. The outer call keeps dispatching.
    if (phase === undefined || this.#dispatching) return;
    this.#dispatching = true;
    this.#startDue(phase);
    this.#dispatching = false;
    if (!phase.exhausted || this.#workers.some(({ busy }) => busy)) return;
    this.#phase = undefined;
    phase.onEnd();
  }

  #startDue(phase: WorkPhase): void {
    const { scheduler, random } = this.#options;
    while (!phase.exhausted) {
      if (scheduler.now >= phase.untilMs) {
        phase.exhausted = true;
      } else if (scheduler.now < phase.dueMs) {
        this.#scheduleWakeUp(phase, phase.dueMs);
        return;
      } else {
        if (!this.#startOne(phase)) return;
        // Measure the next gap from now, so that a late operation isn't followed by a burst to catch up.
        phase.dueMs = scheduler.now + random.uniform(0, phase.gapMsMax);
      }
    }
  }

  /** Offers the next operation to the idle workers in random order. Returns true if one of them started it. */
  #startOne(phase: WorkPhase): boolean {
    const { scheduler, random } = this.#options;
    let [waitUntilMs, isExhausted] = [Infinity, true];
    for (const worker of random.shuffle(this.#workers.filter(({ busy }) => !busy))) {
      const { index, process } = worker;
      const next: NextAction = phase.generator.next({ index, process, nowMs: scheduler.now });
      if (next === undefined) continue;
      isExhausted = false;
      if (isWait(next)) {
        waitUntilMs = Math.min(waitUntilMs, next.waitUntilMs);
        continue;
      }
      this.#start(worker, next);
      return true;
    }
    // End the phase once all workers are idle and the generator has no more operations for any of them.
    if (isExhausted && this.#workers.every(({ busy }) => !busy)) phase.exhausted = true;
    if (waitUntilMs < Infinity) this.#scheduleWakeUp(phase, waitUntilMs);
    return false;
  }

  #scheduleWakeUp(phase: WorkPhase, atMs: number): void {
    if (atMs === Infinity || phase.wakeUp?.atMs === atMs) return;
    phase.wakeUp?.cancel();
    const cancel = this.#options.scheduler.at(atMs, () => {
      phase.wakeUp = undefined;
      this.#dispatch();
    });
    phase.wakeUp = { atMs, cancel };
  }

  #start(worker: Worker, invocation: Invocation): void {
    worker.busy = true;
    worker.client ??= {
      rpc: this.#options.openClient(),
      program: this.#options.workload.client(),
    };
    this.#record(worker, invocation, { type: 'invoke', value: invocation.value });
    const operation = worker.client.program.invoke(invocation);
    this.#proceed(worker, invocation, operation, () => operation.next());
  }

  /** Resumes an operation's program until it sends its next request or finishes. */
  #proceed(
    worker: Worker,
    invocation: Invocation,
    operation: OperationProgram,
    resume: () => ReturnType<OperationProgram['next']>,
  ): void {
    try {
      const step = resume();
      if (step.done === true) {
        this.#complete(worker, invocation, step.value);
        return;
      }
      const request = { dest: worker.node, body: step.value, timeoutMs: this.#timeoutMs };
      worker.client?.rpc.request(request, (answer) => {
        const result = this.#checkReply(step.value, answer);
        this.#proceed(worker, invocation, operation, () =>
          result instanceof RequestFailure ? operation.throw(result) : operation.next(result),
        );
      });
    } catch (error) {
      if (!(error instanceof RequestFailure)) throw error;
      const type = this.#hadNoEffect(invocation, error) ? 'fail' : 'info';
      this.#complete(worker, invocation, { type, value: invocation.value, error: error.reason });
    }
  }

  /** Returns the response body if it's valid, or else the reason the request failed. */
  #checkReply({ type }: Body, answer: RpcResult): AnyBody | RequestFailure {
    if ('failure' in answer) return answer.failure;
    const { body } = answer.reply.message;
    if (body.type === 'error') return RequestFailure.fromErrorReply(body);
    const rpc = this.#options.workload.rpcs.find((candidate) => candidate.type === type);
    const problem = rpc === undefined ? undefined : validateReply(rpc, body);
    if (problem === undefined) return body;
    this.#options.onOddity('wrong-reply', answer.reply, problem);
    return RequestFailure.malformed(problem);
  }

  /**
   * Returns true if the operation definitely didn't happen or wouldn't have changed anything. As in Maelstrom, a
   * malformed response always counts as an unknown outcome.
   */
  #hadNoEffect({ f }: Invocation, { definite, malformed }: RequestFailure): boolean {
    const { idempotent } = this.#options.workload;
    return idempotent !== 'never' && !malformed && (definite || idempotent.includes(f));
  }

  #complete(
    worker: Worker,
    invocation: Invocation,
    completion: { type: 'ok' | 'fail' | 'info'; value: BigJson; error?: BigJson },
  ): void {
    this.#record(worker, invocation, completion);
    worker.busy = false;
    if (completion.type === 'info') this.#replaceProcess(worker);
    this.#dispatch();
  }

  #replaceProcess(worker: Worker): void {
    worker.process += this.#workers.length;
    if (this.#options.workload.reusable) return;
    worker.client?.rpc.close();
    worker.client = undefined;
  }

  #record(
    { process, node }: Worker,
    { f, final }: Invocation,
    rest: Pick<Op, 'type' | 'value' | 'error'>,
  ): void {
    const { history, scheduler } = this.#options;
    const entry = { process, node, f, ...rest, ...(final === true ? { final } : {}) };
    const op = history.add(entry, scheduler.now);
    this.#phase?.generator.observe?.(op);
  }
}
