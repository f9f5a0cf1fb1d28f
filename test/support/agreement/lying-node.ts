/** Builds a Byzantine node that wraps a scripted honest process. */
import { float, rational, type ValueJson } from '../../../pkg/algorithms/agreement/arithmetic.ts';
import type { ValueMessage } from '../../../pkg/algorithms/agreement/rounds/value-message.ts';
import { millis, nodeId } from '../../../pkg/core/ids.ts';
import type { Effect, Event, Process } from '../../../pkg/core/process.ts';
import { Random } from '../../../pkg/core/random.ts';
import type { StrategyName } from '../../../pkg/faults/adversaries/names.ts';
import { BYZANTINE_STRATEGIES } from '../../../pkg/faults/adversaries/registry.ts';
import { ByzantineProcess, type SendTiming } from '../../../pkg/faults/byzantine.ts';
import { messageLensFor } from '../../../pkg/kinds/agreement/lens.ts';
import { ids } from '../fakes.ts';

export type Message = ValueMessage;
export type Effects = readonly Effect<Message>[];

export const CORRECT = ids('n1', 'n2', 'n3');
export const BYZANTINE_ID = nodeId('n4');
export const NOW = millis(0);

/** Builds a plain value message. */
export const value = (round: number, number: ValueJson): Message => ({
  kind: 'value',
  round,
  value: number,
});
/** Builds the event for receiving a value. */
export const receiveValueEvent = (
  from: string,
  round: number,
  number: ValueJson,
): Event<Message> => ({
  kind: 'message',
  from: nodeId(from),
  body: value(round, number),
});
/** Builds the effects that send a value to each receiver. */
export const toAll = (round: number, number: ValueJson, receivers = CORRECT): Effects =>
  receivers.map((to) => ({ kind: 'send', to, body: value(round, number) }));

/** Creates an honest process that responds to each event with the next list of effects. */
export function scripted(...answers: readonly Effects[]): Process<Message> {
  const left = [...answers];
  return { step: () => left.shift() ?? [], view: () => ({ inside: true }) };
}

interface LiarSettings {
  readonly strategy?: StrategyName;
  readonly rush?: SendTiming;
  readonly arithmetic?: 'float' | 'rational';
  readonly seed?: number;
}

/**
 * Wraps a process in a Byzantine node. The casts are safe because, if the process sends only value messages, so does
 * the wrapper.
 */
export function wrapAsByzantine(
  honest: Process<Message>,
  settings: LiarSettings = {},
): Process<Message> {
  const { strategy = 'split-brain', rush = 'at-once', arithmetic = 'float', seed = 1 } = settings;
  const rest = {
    self: BYZANTINE_ID,
    strategy: BYZANTINE_STRATEGIES[strategy],
    correct: CORRECT,
    liars: [BYZANTINE_ID],
    rush,
    random: Random.fromSeed(seed),
  };
  return arithmetic === 'float'
    ? (new ByzantineProcess(honest, {
        ...rest,
        lens: messageLensFor('async-byzantine', float),
      }) as Process<Message>)
    : (new ByzantineProcess(honest, {
        ...rest,
        lens: messageLensFor('async-byzantine', rational),
      }) as Process<Message>);
}

/** Formats each send as its receiver, round, and value, such as `n1 r0 0.5`. */
export const sends = (effects: Effects): string[] =>
  effects.flatMap((effect) =>
    effect.kind === 'send' ? `${effect.to} r${effect.body.round} ${effect.body.value}` : [],
  );

export const START: Event<Message> = { kind: 'start' };
