/** A rumor is a piece of information that every node has to receive once. This file defines its id and its payload. */
import type { Json } from '../core/json.ts';

/**
 * The id of a rumor: `origin:counter`. Every process has its own origin, even after a restart of the same node,
 * and counts from 1. So ids are unique without a clock.
 */
export type RumorId = string;

export interface Rumor {
  readonly id: RumorId;
  /** The number of links that the rumor has crossed; 0 at its origin. */
  readonly hops: number;
  readonly payload: Json;
}

/** The longest origin, in characters. */
const ORIGIN_MAX = 64;

/** The highest counter: any number of 15 digits. */
export const COUNTER_MAX = 999_999_999_999_999;

const ORIGIN_PATTERN = /^[A-Za-z0-9._-]+(?::[A-Za-z0-9._-]+)*$/;
const ID_PATTERN = /^([A-Za-z0-9._-]+(?::[A-Za-z0-9._-]+)*):([1-9]\d{0,14})$/;

/** The two parts of an id. */
export interface RumorName {
  readonly origin: string;
  readonly counter: number;
}

export function rumorId({ origin, counter }: RumorName): RumorId {
  return `${origin}:${counter}`;
}

export function isOrigin(origin: unknown): origin is string {
  return typeof origin === 'string' && origin.length <= ORIGIN_MAX && ORIGIN_PATTERN.test(origin);
}

/** @returns undefined when `id` is not the id of a rumor. */
export function parseRumorId(id: unknown): RumorName | undefined {
  const [, origin = '', counter] = (typeof id === 'string' && ID_PATTERN.exec(id)) || [];
  if (origin === '' || origin.length > ORIGIN_MAX) return undefined;
  return { origin, counter: Number(counter) };
}
