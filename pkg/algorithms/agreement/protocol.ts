/** The entry point of this folder: the process of an honest node, and the messages that it accepts. */

import type { NodeId } from '../../core/ids.ts';
import type { Explorable } from '../../core/process.ts';
import { ALGORITHMS } from './models/registry.ts';
import { withArithmetic } from './arithmetic.ts';
import { AsyncValueProcess, SyncValueProcess } from './rounds/value-process.ts';
import {
  BINARY_SHAPE,
  BinaryProcess,
  parseBinaryMessage,
  type BinaryMessage,
} from './rounds/binary.ts';
import {
  DELPHI_SHAPE,
  DelphiProcess,
  parseDelphiMessage,
  type DelphiMessage,
} from './rounds/delphi.ts';
import {
  GRADECAST_SHAPE,
  GradecastProcess,
  parseGradecastMessage,
  type GradecastMessage,
} from './rounds/gradecast.ts';
import type { Memory } from '../stable-storage.ts';
import type { OwnRule } from './own-rule.ts';
import type { AgreementPlan, Model } from './plan.ts';
import type { RoundOptions } from './rounds/round-process.ts';
import { parseValueMessage, VALUE_SHAPE, type ValueMessage } from './rounds/value-message.ts';
import {
  WitnessProcess,
  parseWitnessMessage,
  WITNESS_SHAPE,
  type WitnessMessage,
} from './rounds/witness.ts';

/** The process and the message parser of an algorithm. */
interface Protocol {
  /** Describes the expected messages in error messages. */
  readonly expects: string;
  /**
   * Parses an incoming message.
   * @returns undefined when the message is malformed. The process checks whether a value is a usable number,
   *   since a liar may send NaN in a well-formed message.
   */
  readonly parse: (body: unknown) => AgreementMessage | undefined;
  create<V>(options: RoundOptions<V>): Explorable<AgreementMessage>;
}

const SYNCHRONOUS: Protocol = {
  expects: VALUE_SHAPE,
  parse: parseValueMessage,
  create: (options) => new SyncValueProcess(options),
};

const ASYNCHRONOUS: Protocol = {
  expects: VALUE_SHAPE,
  parse: parseValueMessage,
  create: (options) => new AsyncValueProcess(options),
};

export const PROTOCOLS: Readonly<Record<Model, Protocol>> = {
  'sync-crash': SYNCHRONOUS,
  'async-crash': ASYNCHRONOUS,
  'sync-byzantine': SYNCHRONOUS,
  'async-byzantine': ASYNCHRONOUS,
  'sync-omission': SYNCHRONOUS,
  'sync-mixed': SYNCHRONOUS,
  'sync-fca': SYNCHRONOUS,
  'sync-graph': SYNCHRONOUS,
  'async-witness': {
    expects: WITNESS_SHAPE,
    parse: parseWitnessMessage,
    create: (options) => new WitnessProcess(options),
  },
  'sync-gradecast': {
    expects: GRADECAST_SHAPE,
    parse: parseGradecastMessage,
    create: (options) => new GradecastProcess(options),
  },
  'async-binary': {
    expects: BINARY_SHAPE,
    parse: parseBinaryMessage,
    create: (options) => new BinaryProcess(options),
  },
  'async-delphi': {
    expects: DELPHI_SHAPE,
    parse: parseDelphiMessage,
    create: (options) => new DelphiProcess(options),
  },
};

/** Whether the rounds of the algorithm end by the clock. */
export function isSynchronous({ model }: Pick<AgreementPlan, 'model'>): boolean {
  return ALGORITHMS[model].timing === 'synchronous';
}

/**
 * The process of node `self`, which must be one of `plan.ids`.
 * @param memory The memory of an earlier process of this node; absent on the first start.
 * @param ownRule The function behind `rule: own`.
 */
export function agreementProcess(
  self: NodeId,
  plan: AgreementPlan,
  memory?: Memory,
  ownRule?: OwnRule,
): Explorable<AgreementMessage> {
  return withArithmetic(plan.arithmetic, (arithmetic) =>
    PROTOCOLS[plan.model].create({ self, plan, arithmetic, memory, ownRule }),
  );
}

/** The messages of all agreement algorithms. */
export type AgreementMessage =
  ValueMessage | WitnessMessage | GradecastMessage | BinaryMessage | DelphiMessage;
