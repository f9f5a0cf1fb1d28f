/**
 * Defines the workload interface. Each workload has a client, generators, and a checker, and is listed in
 * `registry.ts`. Source: Maelstrom, `doc/workloads.md`.
 */
import type { BigJson } from '../../json.ts';
import type { Random } from '../../../core/random.ts';
import type { AnyBody, Body } from '../../message.ts';
import type { RpcDefinition } from '../clients/rpc.ts';
import type { Generator, Invocation } from '../generators/generator.ts';
import type { OperationHistory } from '../history.ts';
import type { TestSettings } from '../settings.ts';
import type { CheckResult } from '../verdict.ts';

/**
 * A coroutine that performs one operation. It yields requests for its node, receives responses that have already been
 * validated against their `RpcDefinition`, and returns the operation's result. If a request gets no valid response, a
 * `RequestFailure` is thrown into the coroutine.
 */
export type OperationProgram = globalThis.Generator<Body, OperationResult, AnyBody>;

/** The result of an operation. After an `info` result, the worker continues with a new process ID. */
export interface OperationResult {
  readonly type: 'ok' | 'info';
  readonly value: BigJson;
}

/** A workload client, which can keep state between operations. */
export interface WorkloadClient {
  invoke(invocation: Invocation): OperationProgram;
}

export interface WorkloadPlan {
  readonly main: Generator;
  /** Generates the operations that run back to back after all faults have stopped. */
  readonly final?: Generator;
}

export interface Workload {
  readonly name: string;
  /** Describes what nodes must do. Shown by `maelstrom doc`. */
  readonly doc: string;
  readonly rpcs: readonly RpcDefinition[];
  /**
   * The names of the read-only operations. These can't have had any effect, so an error is recorded as `fail`. If this
   * field is `never`, clients don't interpret errors, so every error leaves the operation's outcome unknown.
   */
  readonly idempotent: readonly string[] | 'never';
  /** Whether a client can be reused after an operation whose outcome is unknown. */
  readonly reusable: boolean;
  /** Builds the setup request that's sent to each node before operations start. */
  readonly setup?: (settings: TestSettings) => Body;
  /** Returns the request timeout. Defaults to 5 seconds. */
  readonly timeoutMs?: (settings: TestSettings) => number;
  /** Returns an error message with a suggested fix if the settings don't suit this workload, or else undefined. */
  readonly validate?: (settings: TestSettings) => string | undefined;
  /**
   * Whether a correct node could reject every operation named `f`. If it could, and none of those operations succeed,
   * the verdict is `unknown`.
   */
  readonly mayRejectAll?: (f: string, history: OperationHistory) => boolean;
  readonly client: () => WorkloadClient;
  readonly plan: (settings: TestSettings, random: Random) => WorkloadPlan;
  readonly check: (history: OperationHistory, settings: TestSettings) => CheckResult;
}
