/** The fan-out of gossip in a group: its configuration, and the resulting number of nodes. */
import { LabError } from '../../core/errors.ts';
import { fanOutOf, type FanOutPolicy } from '../../algorithms/gossip/fan-out.ts';
import { badShape } from '../../wire/schema.ts';
import type { Callable } from '../../wire/values/callable.ts';
import type { GroupGossipMode } from './message.ts';

/** The gossip configuration of a group. */
export interface GroupGossipConfig {
  /** Default: `reliable`. */
  readonly mode?: GroupGossipMode | undefined;
  /** The fan-out as a formula of the number of nodes. */
  readonly fanOut?: FanOutPolicy | undefined;
  /** A function that returns the fan-out, given the short ids of the other nodes. Replaces `fanOut`. */
  readonly subset?: Callable | undefined;
}

/** The fan-out in a group, as this node sees it. */
export interface GossipFanOut {
  readonly mode: GroupGossipMode;
  /** The number of nodes in the group, including this one. */
  readonly nodes: number;
  /** How many of them a node contacts at a time. */
  readonly fanOut: number;
}

/** The constants that may be added to ln n. */
const LN_CONSTANT = { min: -10, max: 100 };

/**
 * In groups up to this size, the origin sends a rumor to all other nodes itself. It gets a receipt from each
 * of them anyway, and one hop is the fastest and cheapest route as long as one process can write that many
 * messages quickly.
 */
const DIRECT_MAX = 64;

/**
 * For `spec`, the number of the handout. With ln n + 3, a rumor of the reliable protocol reaches all nodes
 * without repair in 95 of 100 cases (exp(-e^-3)), even before its tree is built.
 */
const DEFAULT_POLICIES: Readonly<Record<GroupGossipMode, FanOutPolicy>> = {
  spec: { kind: 'fixed', peers: 3 },
  reliable: { kind: 'ln', plus: 3 },
};

/**
 * Parses a fan-out as written in an experiment file: an integer, `log2`, `{ln: c}` or `{missing: p}`.
 * @throws {LabError} `ERR_BAD_SHAPE`.
 */
export function asFanOut(value: unknown, path: string): FanOutPolicy {
  if (value === 'log2') return { kind: 'log2' };
  if (typeof value === 'number' && Number.isInteger(value) && value >= 0) {
    return { kind: 'fixed', peers: value };
  }
  const plus = soleNumberField(value, 'ln');
  if (plus !== undefined && plus >= LN_CONSTANT.min && plus <= LN_CONSTANT.max)
    return { kind: 'ln', plus };
  const missing = soleNumberField(value, 'missing');
  if (missing !== undefined && missing > 0 && missing < 1) return { kind: 'miss', missing };
  throw badShape(
    value,
    path,
    'a whole number, log2, {ln: -10 to 100} or {missing: between 0 and 1}',
  );
}

/** The value of the only field of an object, if it has that name and is a number. */
function soleNumberField(value: unknown, name: string): number | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const [[key, field] = [], ...more] = Object.entries(value);
  return key === name && more.length === 0 && typeof field === 'number' ? field : undefined;
}

/**
 * The fan-out of a group as a number.
 * @param sids The short ids of the other nodes of the group.
 * @throws {LabError} `ERR_BAD_SHAPE` when `subset` does not return a number; also throws its errors.
 */
export function computeGroupFanOut(
  gid: string,
  { mode = 'reliable', fanOut, subset }: GroupGossipConfig,
  sids: readonly string[],
): number {
  if (subset === undefined) {
    const direct = fanOut === undefined && mode === 'reliable' && sids.length < DIRECT_MAX;
    return direct ? sids.length : fanOutOf(fanOut ?? DEFAULT_POLICIES[mode], sids.length + 1);
  }
  const count: unknown = subset(sids);
  if (typeof count === 'number' && !Number.isNaN(count)) {
    return Math.min(sids.length, Math.max(0, Math.floor(count)));
  }
  throw new LabError(
    'ERR_BAD_SHAPE',
    `the subset of the group "${gid}" gave ${String(count)}; expected a number of nodes`,
  );
}

/**
 * The fan-out of a group, as a protocol sees it. It is computed when needed, as a `subset` may return another
 * number each time, and at most once per step.
 */
export class GroupFanOut {
  readonly kind = 'fixed';
  readonly #compute: () => number;
  #cached: number | undefined;

  /** @param compute May throw, as it can be a user-defined function. */
  constructor(compute: () => number) {
    this.#compute = compute;
  }

  /** Begins a step: the fan-out is computed again when it is next needed. */
  reset(): void {
    this.#cached = undefined;
  }

  /**
   * Begins a step that needs the fan-out.
   * @throws the errors of `compute`, before anything else happens.
   */
  recompute(): void {
    this.#cached = this.#compute();
  }

  /**
   * If `subset` fails while a rumor is forwarded, there is no caller to inform, and the rumor is not
   * forwarded.
   */
  get peers(): number {
    try {
      this.#cached ??= this.#compute();
    } catch {
      this.#cached = 0;
    }
    return this.#cached;
  }
}
