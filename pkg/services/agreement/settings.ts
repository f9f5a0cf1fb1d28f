/** Validates the arguments of `agree` and `ask` against the group size, and computes the quorums. */
import { LabError } from '../../core/errors.ts';
import type { Millis } from '../../core/ids.ts';
import { asInteger, asOneOf, asRecord, badShape, list, pair } from '../../wire/schema.ts';
import { asDurationMs } from '../duration.ts';
import { asFinite, COORDINATES_MAX, type Coordinates } from './message.ts';
import { isArray } from '../../core/json.ts';

export interface AgreeSettings {
  readonly n: number;
  readonly f: number;
  readonly epsilon: number;
  readonly tolerate: 'crashes' | 'lies';
  readonly range: readonly [number, number] | undefined;
  readonly timeoutMs: Millis;
}

/** Tolerating f faults requires n > kf members. k is `least` if a range is given, and `withoutRange` otherwise. */
const MEMBERS_PER_FAULT = {
  crashes: { least: 2, withoutRange: 3 },
  lies: { least: 3, withoutRange: 5 },
} as const;

const OPTIONS = ['f', 'epsilon', 'tolerate', 'range', 'timeoutMs'];

/** @throws {LabError} `ERR_BAD_SHAPE`, or `ERR_TOO_FEW` if n members can't tolerate f faults. */
export function asAgreeSettings(options: unknown, n: number, defaultMs: Millis): AgreeSettings {
  const given = asRecord(options, 'options');
  // Reject unknown options, so that a misspelled `tolerate` doesn't silently default to `crashes`.
  const unknown = Object.keys(given).find((name) => !OPTIONS.includes(name));
  if (unknown !== undefined)
    throw badShape(unknown, 'options', `only the keys ${OPTIONS.join(', ')}`);
  const f = asInteger(given['f'], 'options.f');
  const epsilon = asFinite(given['epsilon'], 'options.epsilon');
  if (epsilon < 1e-100 || epsilon > 1e100)
    throw badShape(epsilon, 'options.epsilon', 'a positive number from 1e-100 to 1e100');
  const tolerate = asOneOf(given['tolerate'] ?? 'crashes', 'options.tolerate', ['crashes', 'lies']);
  const range = given['range'] === undefined ? undefined : asRange(given['range'], n, epsilon);
  const timeoutMs = asDurationMs(given['timeoutMs'] ?? defaultMs, 'options.timeoutMs');
  const settings = { n, f, epsilon, tolerate, range, timeoutMs };
  demandMembers(settings);
  return settings;
}

/** @throws {LabError} `ERR_BAD_SHAPE` if the value is malformed, out of range, or too large for epsilon. */
export function asCoordinates(value: unknown, { n, epsilon, range }: AgreeSettings): Coordinates {
  const coordinates = isArray(value)
    ? list(asFinite, COORDINATES_MAX)([...value], 'value')
    : [asFinite(value, 'value')];
  if (coordinates.length === 0) throw badShape(value, 'value', 'at least one number');
  for (const each of coordinates) {
    if (range !== undefined && (each < range[0] || each > range[1]))
      throw badShape(each, 'value', `a number in the range ${range[0]} to ${range[1]}`);
    requirePrecision(each, 'value', n, epsilon);
  }
  return coordinates;
}

/** Describes the settings that must match on all members. Nodes compare this string, so don't reword it. */
export function describeSettings(settings: AgreeSettings, input: Coordinates): string {
  const { f, epsilon, tolerate, range } = settings;
  return (
    `f ${f}, epsilon ${epsilon}, ${tolerate}` +
    (range === undefined ? '' : `, range ${range[0]} to ${range[1]}`) +
    (input.length === 1 ? '' : `, ${input.length} coordinates`)
  );
}

export function needsRange({ n, f, tolerate }: AgreeSettings): boolean {
  return n <= MEMBERS_PER_FAULT[tolerate].withoutRange * f;
}

/** How many decisions a member must collect to be sure that their median lies between honest decisions. */
export function adoptionQuorum({ f, tolerate }: AgreeSettings): number {
  return tolerate === 'lies' ? 2 * f + 1 : 1;
}

/** Once this many members have decided, the rest can adopt a decision, so the algorithm can stop. */
export function releaseQuorum({ f, tolerate }: AgreeSettings): number {
  return tolerate === 'lies' ? 3 * f + 1 : 1;
}

/** Returns the coordinate-wise median. */
export function medianOf(decisions: readonly Coordinates[]): Coordinates {
  const middle = Math.floor(decisions.length / 2);
  return (decisions[0] ?? []).map(
    (own, i) => decisions.map((each) => each[i] ?? own).toSorted((a, b) => a - b)[middle] ?? own,
  );
}

function demandMembers(settings: AgreeSettings): void {
  const { n, f, tolerate, range } = settings;
  const { least, withoutRange } = MEMBERS_PER_FAULT[tolerate];
  const needed = (range === undefined ? withoutRange : least) * f + 1;
  if (n >= needed) return;
  const hint =
    range === undefined
      ? ` You only need ${least * f + 1} members if you specify the range of the values (for example, range: [0, 100]).`
      : '';
  throw new LabError(
    'ERR_TOO_FEW',
    `Tolerating ${tolerate === 'lies' ? 'Byzantine faults' : tolerate} with f = ${f} requires ${needed} members, but the group has only ${n}.${hint}`,
  );
}

/** Rejects values so large that rounding error could exceed half of epsilon. See `targetSpread`. */
function requirePrecision(value: number, path: string, n: number, epsilon: number): void {
  const largest = (epsilon * 2 ** 50) / n ** 2;
  if (Math.abs(value) <= largest) return;
  const limit = `a magnitude of at most ${largest.toPrecision(3)}`;
  throw badShape(
    value,
    path,
    `${limit} (so that rounding error stays within epsilon = ${epsilon})`,
  );
}

function asRange(value: unknown, n: number, epsilon: number): readonly [number, number] {
  const range = pair(asFinite, asFinite)(value, 'options.range');
  if (range[0] > range[1]) throw badShape(value, 'options.range', '[lowest, highest]');
  for (const end of range) requirePrecision(end, 'options.range', n, epsilon);
  return range;
}
