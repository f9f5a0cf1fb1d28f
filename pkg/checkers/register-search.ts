/**
 * Checks linearizability: whether the operations on one register can be ordered in a way that respects real time and
 * explains every result. This is Wing and Gong's search, with Lowe's just-in-time linearization and memoized
 * configurations (G. Lowe, "Testing for linearizability", 2017, section 3). It walks through the history, tracking
 * every configuration that's still possible. It linearizes an operation only when a return makes that necessary.
 *
 * Two optimizations keep the number of configurations small. First, read-only operations are linearized as early as
 * possible, which never rules out a valid order. Second, suppose that two configurations differ only in which
 * indefinite operations (those with unknown outcomes) they've linearized. If one's set is a subset of the other's, we
 * keep only the configuration with the smaller set, because it can still linearize the remaining operations later.
 */

/** An operation that requires the register to hold `from` and sets it to `to`. Values are encoded as numbers. */
export interface RegisterCall {
  /** The value that the register must hold, or undefined if any value will do. */
  readonly from: number | undefined;
  /** A value that the register must not hold. Only for read-only calls, such as a compare-and-set that failed. */
  readonly unless?: number;
  /** The new value, or undefined if the register doesn't change. */
  readonly to: number | undefined;
  /** The history index of the invocation. */
  readonly invoked: number;
  /**
   * The history index of the call's completion. Undefined if the outcome is unknown. Such an indefinite call may take
   * effect later or never.
   */
  readonly returned: number | undefined;
}

type RegisterVerdict =
  | { readonly kind: 'linearizable' }
  | {
      readonly kind: 'impossible';
      /** The index in `calls` of the call that can't be linearized. */
      readonly call: number;
      /** The values that the register could have held before `call` returned, given all the other calls. */
      readonly possible: readonly number[];
      /** The other calls that were in progress when `call` returned. */
      readonly open: readonly number[];
    }
  | { readonly kind: 'gave-up'; readonly steps: number };

/** One state that the register could be in after the calls processed so far. */
interface Configuration {
  readonly value: number;
  /** A bitmask of the open calls that have been linearized but haven't returned yet. */
  readonly linearized: bigint;
  /** A bitmask of the indefinite calls that have been linearized. */
  readonly used: bigint;
}

/** An open call and the bit that represents it in the bitmasks. */
interface CallInProgress {
  readonly call: RegisterCall;
  readonly position: number;
  readonly bit: bigint;
  readonly indefinite: boolean;
  /** A key shared by indefinite calls that have the same `from` and `to`. */
  readonly effect: string;
}

/** The step limit for one search. Each step tries one call in one configuration. */
const SEARCH_STEPS_MAX = 5_000_000;

/** Searches for a linearization of `calls`, which must be in invocation order, starting from the value `initial`. */
export function searchRegister(
  calls: readonly RegisterCall[],
  initial: number,
  stepsMax: number = SEARCH_STEPS_MAX,
): RegisterVerdict {
  const search = new RegisterSearch(initial, stepsMax);
  for (const { call, position, returns } of eventsOf(calls)) {
    if (!returns) search.open(call, position);
    else {
      const verdict = search.close(position);
      if (verdict !== undefined) return verdict;
    }
  }
  return { kind: 'linearizable' };
}

class RegisterSearch {
  #configurations: readonly Configuration[];
  readonly #open = new Map<number, CallInProgress>();
  /** A cache that maps each value to a bitmask of the open reads that could return it. Valid until `#open` changes. */
  readonly #readBits = new Map<number, bigint>();
  readonly #freeBits: bigint[] = [];
  #bits = 0n;
  #steps = 0;
  readonly #stepsMax: number;

  constructor(initial: number, stepsMax: number) {
    this.#configurations = [{ value: initial, linearized: 0n, used: 0n }];
    this.#stepsMax = stepsMax;
  }

  open(call: RegisterCall, position: number): void {
    const indefinite = call.returned === undefined;
    if (indefinite && isReadOnly(call)) return;
    const bit = (indefinite ? undefined : this.#freeBits.pop()) ?? 1n << this.#bits++;
    const effect = indefinite ? `${call.from} ${call.to}` : '';
    this.#open.set(position, { call, position, bit, indefinite, effect });
    if (!isReadOnly(call)) return;
    this.#readBits.clear();
    this.#configurations = this.#configurations.map(({ value, linearized, used }) =>
      this.#withReads(value, linearized, used),
    );
  }

  /** Keeps only the configurations in which the call was linearized. Returns a verdict if there are none. */
  close(position: number): RegisterVerdict | undefined {
    const closing = this.#open.get(position);
    if (closing === undefined) return undefined;
    const seen = new ConfigurationSet();
    const kept = new ConfigurationSet();
    // Search breadth first, so configurations with fewer indefinite calls come first and redundant ones are skipped.
    const queue = [...this.#configurations];
    for (const next of queue) {
      if (!seen.add(next)) continue;
      const { value, linearized, used } = next;
      if ((linearized & closing.bit) === 0n) this.#addSuccessors(next, queue);
      else kept.add({ value, linearized: linearized ^ closing.bit, used });
      if (this.#steps > this.#stepsMax) return { kind: 'gave-up', steps: this.#steps };
    }
    this.#open.delete(position);
    this.#readBits.clear();
    this.#freeBits.push(closing.bit);
    this.#configurations = kept.all();
    if (this.#configurations.length > 0) return undefined;
    return {
      kind: 'impossible',
      call: position,
      possible: [...new Set(seen.all().map(({ value }) => value))],
      open: [...this.#open.keys()],
    };
  }

  /** Enqueues every configuration that can be reached by linearizing one more open call. */
  #addSuccessors({ value, linearized, used }: Configuration, queue: Configuration[]): void {
    const taken = linearized | used;
    let tried: Set<string> | undefined;
    for (const { call, bit, indefinite, effect } of this.#open.values()) {
      this.#steps += 1;
      if (!accepts(call, value) || (taken & bit) !== 0n) continue;
      if (!indefinite) {
        queue.push(this.#withReads(call.to ?? value, linearized | bit, used));
      } else if (!(tried ??= new Set()).has(effect)) {
        // Indefinite calls with the same effect are interchangeable, so we only try the first one.
        tried.add(effect);
        queue.push(this.#withReads(call.to ?? value, linearized, used | bit));
      }
    }
  }

  /** Builds a configuration. Any open read-only calls that are consistent with `value` are linearized too. */
  #withReads(value: number, linearized: bigint, used: bigint): Configuration {
    let reads = this.#readBits.get(value);
    if (reads === undefined) {
      reads = 0n;
      for (const { call, bit } of this.#open.values()) {
        if (isReadOnly(call) && accepts(call, value)) reads |= bit;
      }
      this.#readBits.set(value, reads);
    }
    return { value, linearized: linearized | reads, used };
  }
}

/** A set of configurations that discards any member made redundant by another. */
class ConfigurationSet {
  /** The configurations, grouped by `value` and `linearized`. Groups are in creation order and indexed by `#index`. */
  readonly #groups: { members: readonly Configuration[] }[] = [];
  readonly #index = new Map<number, Map<bigint, { members: readonly Configuration[] }>>();

  /** Adds a configuration. Returns false if an existing configuration makes it redundant. */
  add(configuration: Configuration): boolean {
    const { value, linearized, used } = configuration;
    let ofValue = this.#index.get(value);
    if (ofValue === undefined) this.#index.set(value, (ofValue = new Map()));
    const group = ofValue.get(linearized);
    if (group === undefined) {
      const created = { members: [configuration] };
      ofValue.set(linearized, created);
      this.#groups.push(created);
      return true;
    }
    for (const other of group.members) if ((other.used & used) === other.used) return false;
    group.members = [
      ...group.members.filter((other) => (other.used & used) !== used),
      configuration,
    ];
    return true;
  }

  all(): readonly Configuration[] {
    const all: Configuration[] = [];
    for (const { members } of this.#groups) for (const member of members) all.push(member);
    return all;
  }
}

function accepts({ from, unless }: RegisterCall, value: number): boolean {
  return (from === undefined || from === value) && unless !== value;
}

/** Whether the call leaves the register unchanged. */
function isReadOnly({ from, to }: RegisterCall): boolean {
  return to === undefined || to === from;
}

interface CallEvent {
  readonly call: RegisterCall;
  readonly position: number;
  readonly at: number;
  readonly returns: boolean;
}

function eventsOf(calls: readonly RegisterCall[]): readonly CallEvent[] {
  return calls
    .flatMap((call, position): CallEvent[] => {
      const invoked = { call, position, at: call.invoked, returns: false };
      if (call.returned === undefined) return [invoked];
      return [invoked, { call, position, at: call.returned, returns: true }];
    })
    .toSorted((a, b) => a.at - b.at);
}
