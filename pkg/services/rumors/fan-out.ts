/** Parses a group's gossip fan-out configuration and computes the resulting number of peers. */
import { LabError } from '../../core/errors.ts';
import { fanOutOf, type FanOutPolicy } from '../../algorithms/gossip/fan-out.ts';
import { badShape } from '../../wire/schema.ts';
import type { Callable } from '../../wire/values/callable.ts';
import type { GroupGossipMode } from './message.ts';

/** A group's gossip configuration. */
export interface GroupGossipConfig {
  /** Default: `reliable`. */
  readonly mode?: GroupGossipMode | undefined;
  /** The fan-out as a function of the group size. */
  readonly fanOut?: FanOutPolicy | undefined;
  /** Returns the fan-out, given the short IDs of the other nodes. Overrides `fanOut`. */
  readonly subset?: Callable | undefined;
}

/** A group's fan-out, as seen by this node. */
export interface GossipFanOut {
  readonly mode: GroupGossipMode;
  /** The number of nodes in the group, including this one. */
  readonly nodes: number;
  /** The number of peers that a node contacts at a time. */
  readonly fanOut: number;
}

/** The allowed range for the constant c in ln n + c. */
const LN_CONSTANT = { min: -10, max: 100 };

/**
 * In groups up to this size, a rumor's origin sends it directly to every other node. Relaying would save the origin
 * little work, because every node sends it an acknowledgment anyway. Direct delivery is fastest and cheapest as long as
 * one process can quickly send a message to each node.
 */
const DIRECT_MAX = 64;

/**
 * The default fan-outs. `spec` uses 3, as in the CS1380 course handout. `reliable` uses ln n + 3, which reaches every
 * node without repair 95% of the time (exp(-e^-3)), even before the broadcast tree is built.
 */
const DEFAULT_POLICIES: Readonly<Record<GroupGossipMode, FanOutPolicy>> = {
  spec: { kind: 'fixed', peers: 3 },
  reliable: { kind: 'ln', plus: 3 },
};

/**
 * Parses a fan-out in the experiment file format: an integer, `log2`, `{ln: c}`, or `{missing: p}`.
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
    'a nonnegative integer, log2, {ln: c} with c from -10 to 100, or {missing: p} with p between 0 and 1',
  );
}

function soleNumberField(value: unknown, name: string): number | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const [[key, field] = [], ...more] = Object.entries(value);
  return key === name && more.length === 0 && typeof field === 'number' ? field : undefined;
}

/**
 * Computes a group's fan-out.
 * @param sids The short IDs of the group's other nodes.
 * @throws {LabError} `ERR_BAD_SHAPE` if `subset` doesn't return a number. Errors thrown by `subset` propagate.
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
    `The subset function of group "${gid}" must return a number of nodes, but it returned ${String(count)}.`,
  );
}

/**
 * Exposes a group's fan-out to a gossip protocol. Because `subset` can return a different number each time, the fan-out
 * is computed on demand, at most once per step.
 */
export class GroupFanOut {
  readonly kind = 'fixed';
  readonly #compute: () => number;
  #cached: number | undefined;

  /** @param compute Can throw, because it may call user code. */
  constructor(compute: () => number) {
    this.#compute = compute;
  }

  /** Clears the cached fan-out at the start of a step. */
  reset(): void {
    this.#cached = undefined;
  }

  /** Computes the fan-out at the start of a step, so that an error is thrown before the step has any effect. */
  recompute(): void {
    this.#cached = this.#compute();
  }

  /** The current fan-out. It's 0 if `subset` throws while we forward a rumor, because there's no caller to notify. */
  get peers(): number {
    try {
      this.#cached ??= this.#compute();
    } catch {
      this.#cached = 0;
    }
    return this.#cached;
  }
}
