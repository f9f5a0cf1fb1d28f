/**
 * The interface of workloads, each of which has a client, generators and a checker. `registry.ts` lists them. Source:
 * Maelstrom, `doc/workloads.md`.
 */
import type { BigJson } from '../../json.ts';
import type { Random } from '../../../core/random.ts';
import type { AnyBody, Body } from '../../message.ts';
import type { RpcDefinition } from '../clients/rpc.ts';
import type { Generator } from '../generators/generator.ts';
import type { OperationHistory } from '../history.ts';
import type { TestSettings } from '../settings.ts';
import type { CheckResult } from '../verdict.ts';

/** An operation about to begin. */
export interface Invocation {
  readonly f: string;
  readonly value: BigJson;
  readonly final?: true;
  /** For `assign`: read logs from their first message on. */
  readonly seekToBeginning?: true;
}

/**
 * The program of one operation. It yields requests to its node and gets the replies, already checked against
 * their `RpcDefinition`. It returns the value of the completed operation. If there is no valid reply, a
 * `RequestFailure` is thrown into it.
 */
export type OperationProgram = globalThis.Generator<Body, OperationResult, AnyBody>;

/** The result of an operation. `info` means that the process has to be replaced. */
export interface OperationResult {
  readonly type: 'ok' | 'info';
  readonly value: BigJson;
}

/** A client of the workload, with its state between operations. */
export interface WorkloadClient {
  invoke(invocation: Invocation): OperationProgram;
}

/** The generators of the main phase and of the final phase. */
export interface WorkloadPlan {
  readonly main: Generator;
  /** The operations after all faults have ended, without waits in between. */
  readonly final?: Generator;
}

export interface Workload {
  readonly name: string;
  /** For `maelstrom doc`: what nodes have to do. */
  readonly doc: string;
  readonly rpcs: readonly RpcDefinition[];
  /**
   * Operations that change nothing: if one fails, it certainly had no effect. `never` means that the clients
   * do not evaluate errors, so that every error leaves the result of an operation unknown.
   */
  readonly idempotent: readonly string[] | 'never';
  /** Whether a client is kept after an indefinite operation. */
  readonly reusable: boolean;
  /** The request that prepares each node before the run begins. */
  readonly setup?: (settings: TestSettings) => Body;
  /** The timeout of a request; absent: the default of 5 s. */
  readonly timeoutMs?: (settings: TestSettings) => number;
  /** Returns what is wrong with the settings for this workload, with a remedy; undefined for valid settings. */
  readonly validate?: (settings: TestSettings) => string | undefined;
  /** Whether a correct node could have rejected every `f` operation, which makes the run vacuous instead of invalid. */
  readonly mayRejectAll?: (f: string, history: OperationHistory) => boolean;
  readonly client: () => WorkloadClient;
  readonly plan: (settings: TestSettings, random: Random) => WorkloadPlan;
  readonly check: (history: OperationHistory, settings: TestSettings) => CheckResult;
}
