/**
 * The messages of algorithms that simply send a value to all.
 *
 * | kind     | meaning                                                  | sent                      |
 * | -------- | -------------------------------------------------------- | ------------------------- |
 * | `value`  | my value at the start of `round`                         | to all, as `round` begins |
 * | `halted` | my value for `round` and every later one: I have decided | to all, once (`local`)    |
 * | `again`  | my value of `round`; I still lack yours, so repeat it    | on a lossy network only   |
 *
 * All three are idempotent: a sender counts once per round.
 */
import { tryParse, messages, that, type TypeOf, asInteger } from '../../../wire/schema.ts';
import type { ValueJson } from '../arithmetic.ts';

/** The longest fraction accepted, in characters. Honest fractions grow by a few digits per round. */
const VALUE_TEXT_MAX = 20_000;

/** A double, or a fraction as text. A liar may send NaN, so the process checks whether the value is usable. */
export const aValue = that(
  (value): value is ValueJson =>
    typeof value === 'number' || (typeof value === 'string' && value.length <= VALUE_TEXT_MAX),
  'a number, or a fraction as text',
);

/** The fields of a message that carries a value. The values of round 0 are the inputs. */
export const valueOfRound = { round: asInteger, value: aValue };

const valueMessage = messages({ value: valueOfRound, halted: valueOfRound, again: valueOfRound });
export type ValueMessage = TypeOf<typeof valueMessage>;
export const parseValueMessage = tryParse(valueMessage);

/** Describes the expected shape in error messages. */
export const VALUE_SHAPE = 'a message {kind: value | halted | again, round, value}';
