/** The arguments of `agree` and `ask`, checked against the number of members, and the quorums that follow. */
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

/** The k of n > kf: the least that any algorithm needs, and what it takes to stop without knowing a range. */
const MEMBERS_PER_FAULT = {
  crashes: { least: 2, withoutRange: 3 },
  lies: { least: 3, withoutRange: 5 },
} as const;

const OPTIONS = ['f', 'epsilon', 'tolerate', 'range', 'timeoutMs'];

/** @throws {LabError} `ERR_BAD_SHAPE`; `ERR_TOO_FEW` when n members cannot tolerate f faults. */
export function asAgreeSettings(options: unknown, n: number, defaultMs: Millis): AgreeSettings {
  const given = asRecord(options, 'options');
  // A mistyped `tolerate` must not silently mean crashes.
  const unknown = Object.keys(given).find((name) => !OPTIONS.includes(name));
  if (unknown !== undefined) throw badShape(unknown, 'options', `only ${OPTIONS.join(', ')}`);
  const f = asInteger(given['f'], 'options.f');
  const epsilon = asFinite(given['epsilon'], 'options.epsilon');
  if (epsilon < 1e-100 || epsilon > 1e100)
    throw badShape(epsilon, 'options.epsilon', 'a number above 0, from 1e-100 to 1e100');
  const tolerate = asOneOf(given['tolerate'] ?? 'crashes', 'options.tolerate', ['crashes', 'lies']);
  const range = given['range'] === undefined ? undefined : asRange(given['range'], n, epsilon);
  const timeoutMs = asDurationMs(given['timeoutMs'] ?? defaultMs, 'options.timeoutMs');
  const settings = { n, f, epsilon, tolerate, range, timeoutMs };
  demandMembers(settings);
  return settings;
}

/** @throws {LabError} `ERR_BAD_SHAPE`, also for a value outside the range, or too large for epsilon. */
export function asCoordinates(value: unknown, { n, epsilon, range }: AgreeSettings): Coordinates {
  const coordinates = isArray(value)
    ? list(asFinite, COORDINATES_MAX)([...value], 'value')
    : [asFinite(value, 'value')];
  if (coordinates.length === 0) throw badShape(value, 'value', 'at least one number');
  for (const each of coordinates) {
    if (range !== undefined && (each < range[0] || each > range[1]))
      throw badShape(each, 'value', `a number in the range, from ${range[0]} to ${range[1]}`);
    demandPrecision(each, 'value', n, epsilon);
  }
  return coordinates;
}

/** What must be equal on all members, in words. */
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

/** The median of this many decisions is as good as one's own, as it lies between two honest ones. */
export function adoptionQuorum({ f, tolerate }: AgreeSettings): number {
  return tolerate === 'lies' ? 2 * f + 1 : 1;
}

/** Once this many members have decided, all others can adopt, so nobody needs the algorithm any more. */
export function releaseQuorum({ f, tolerate }: AgreeSettings): number {
  return tolerate === 'lies' ? 3 * f + 1 : 1;
}

/** The median of each coordinate. */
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
      ? `; ${least * f + 1} are enough if you say where all values lie, such as range: [0, 100]`
      : '';
  throw new LabError(
    'ERR_TOO_FEW',
    `tolerating ${tolerate} with f = ${f} takes ${needed} members, and the group has ${n}${hint}`,
  );
}

/** Up to this size, rounding stays within half of epsilon: see `targetSpread`. */
function demandPrecision(value: number, path: string, n: number, epsilon: number): void {
  const largest = (epsilon * 2 ** 50) / n ** 2;
  if (Math.abs(value) <= largest) return;
  const limit = `at most ${largest.toPrecision(3)} in size`;
  throw badShape(value, path, `${limit}, as rounding would exceed epsilon ${epsilon}`);
}

function asRange(value: unknown, n: number, epsilon: number): readonly [number, number] {
  const range = pair(asFinite, asFinite)(value, 'options.range');
  if (range[0] > range[1]) throw badShape(value, 'options.range', '[lowest, highest]');
  for (const end of range) demandPrecision(end, 'options.range', n, epsilon);
  return range;
}
