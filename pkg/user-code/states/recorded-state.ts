/**
 * How a node's state is stored. `state` is JSON, which people and external tools can read. `types` is a sparse tree
 * that describes whatever JSON leaves out, so that invariants can get the original state back. Plain data has no types.
 */
import { isRecord, type Json } from '../../core/json.ts';

export type RecordedState = {
  readonly state: Json;
  readonly types?: StateType | undefined;
  /** An external program's own encoding of a state that JSON alters. Only that program's checks read it. */
  readonly exact?: Json | undefined;
};

/** The keys that lead from the root of a state to one of its parts. */
export type StatePath = readonly (string | number)[];

export type StateType = {
  /**
   * The kind of value. A primitive is `undefined`, `hole`, `number`, `-0`, `bigint`, `symbol`, or `function`. An object
   * uses its built-in class name, such as `Set`. `alias` marks a second reference to an object. `too-deep` and `throws`
   * mark parts that weren't recorded, because of their depth or because a getter threw an error.
   */
  readonly is?: string;
  /** The types of the items or fields that aren't plain data. */
  readonly parts?: { readonly [key: string]: StateType };
  /** The module's name for this exact value, such as `Role.Leader`. */
  readonly name?: string;
  /** The nearest prototype that the module declares, such as `Log.prototype`. Null if the object has no prototype. */
  readonly prototype?: string | null;
  /** For an alias, the path where the object first appears. */
  readonly path?: StatePath;
  /** For a symbol, its description. `isRegistered` is set if the symbol comes from `Symbol.for`. */
  readonly description?: string;
  readonly isRegistered?: true;
  /** Set if the object is a Proxy, which may have values for keys that weren't recorded. */
  readonly isProxy?: true;
  /** Any extra fields on an array, Set, or Map, which a JSON array can't hold. */
  readonly fields?: { readonly [key: string]: Json };
  /** The keys that exist but weren't recorded. Reading one throws. */
  readonly lost?: readonly (string | StateType)[];
};

/** The fields that store a state in a node's view or in a `state` record. */
export type StoredState = {
  readonly state: Json;
  readonly types?: Json;
  readonly exact?: Json;
  readonly variables?: readonly string[];
  /** See `LatestState`. */
  readonly finished?: Json;
  readonly before?: Json;
  readonly neverActed?: true;
};

/** @param variables The top-level variables that the node's handlers have changed. */
export function toStoredState(
  { state, types, exact }: RecordedState,
  variables: readonly string[],
): StoredState {
  return {
    state,
    ...(types && { types }),
    ...(exact !== undefined && { exact }),
    ...(variables.length > 0 && { variables }),
  };
}

/** Reads a stored state without validating `types`. Malformed types lead to an `unknown` verdict later. */
export function fromStoredState({
  state = null,
  types,
  exact,
}: Readonly<Record<string, Json | undefined>>): RecordedState {
  return { state, types: isRecord(types) ? types : undefined, exact };
}

/** A node's latest state, which for a crashed node is its state at the crash point. */
export interface LatestState {
  readonly recorded: RecordedState;
  /** If a crash interrupted a handler that had more assignments to make, the state that it would have left. */
  readonly finished?: RecordedState | undefined;
  /**
   * Set if an external program didn't report its state at the crash point. This is its state before the interrupted
   * handler, and `recorded` is its state afterward.
   */
  readonly before?: RecordedState | undefined;
  /** Set if the node crashed before its first action, and its state may reflect what it was about to do. */
  readonly neverActed?: true | undefined;
}

export function storeNodeState(
  { recorded, finished, before, neverActed }: LatestState,
  variables: readonly string[],
): StoredState {
  return {
    ...toStoredState(recorded, variables),
    ...(finished && { finished: toStoredState(finished, []) }),
    ...(before && { before: toStoredState(before, []) }),
    ...(neverActed && { neverActed }),
  };
}

export function readNodeState(stored: Readonly<Record<string, Json | undefined>>): LatestState {
  const { finished, before, neverActed } = stored;
  return {
    recorded: fromStoredState(stored),
    finished: isRecord(finished) ? fromStoredState(finished) : undefined,
    before: isRecord(before) ? fromStoredState(before) : undefined,
    neverActed: neverActed === true || undefined,
  };
}
