/**
 * The copy of a user's module that evaluates invariants, checks, measures, and `sometimes` conditions. It passes these
 * functions the recorded node states, and ensures that no call can change what another call sees.
 */
import type { UnknownRecord } from '../core/json.ts';
import { getOrInsert } from '../core/maps.ts';
import { definitionsWith } from '../syntax/functions.ts';
import { Syntax } from '../syntax/syntax.ts';
import { mayCompare } from './identity-comparisons.ts';
import { NamedValues } from './named-values.ts';
import { Realm, type ModuleInstance } from './realm.ts';
import type { RecordedState } from './recorded-state.ts';
import { isIdentical, takeSnapshot } from './state-recorder.ts';
import { StateReviver, type Access } from './state-reviver.ts';
import { asRecord } from '../wire/schema.ts';
import { findCaptured, rootOf } from './hidden-variables.ts';
import { hasDebugger } from './closures.ts';

export type UserFunction = (argument: unknown) => unknown;

/** Converts a recorded state to the value that's passed to user code. */
export type Reviver = (recorded: RecordedState) => unknown;

/** User code tried to read something that wasn't recorded. The message names the missing part and suggests a fix. */
export class UnreadableError extends Error {}

type Lookup = Pick<NamedValues, 'get'>;

const NEXT_ACCESS: Readonly<Partial<Record<Access, Access>>> = {
  frozen: 'copy',
  copy: 'deep-copy',
};

const CHECK_SECTIONS = ['invariants', 'checks', 'measures', 'sometimes'];
const FAILED_WRITE = /read.only|not extensible|Cannot (?:add|delete|define|redefine)/;

/**
 * Whether an error comes from accessing a `#private` member, or from a `super` call in a Set or Map subclass. Neither
 * operation works on an object that was restored from a recorded state.
 */
export function needsInternals(error: unknown): boolean {
  return /private member|Receiver must be|incompatible receiver/.test(String(error));
}

export class CheckModule {
  readonly realm: Realm;
  readonly exported: UnknownRecord;
  readonly #instance: ModuleInstance;
  readonly #reviver: StateReviver;
  /** For each function that's known to modify its argument, the kind of copy that we pass to it. */
  readonly #access = new Map<UserFunction, Access>();
  /** The closure variables that the protocol's handlers modified. */
  readonly #captured: readonly string[];
  /** For each function, the first variable in `#captured` that it reads. */
  readonly #capturedBy = new Map<UserFunction, string | undefined>();
  /** Caches, for each function and constant, whether the function might compare a value to that constant. */
  readonly #compared = new Map<UserFunction | undefined, Map<string, boolean>>();
  #judge: UserFunction | undefined;
  /** Errors that user code caught in this call. Includes only those caused by using a rebuilt copy of a state. */
  #caught: unknown[] = [];
  #isCalling = false;
  #unreadable: UnreadableError | undefined;

  /**
   * @param code The module that defines the invariants and checks.
   * @param protocol The module that the nodes ran, if any.
   * @param changed The variables in `protocol` that its handlers changed. The checks load their own copy of the module,
   *   in which these variables keep their initial values.
   */
  constructor(code: string, protocol: string | undefined, changed: readonly string[]) {
    this.realm = Realm.of(code);
    const onRead = (name: string): void => {
      if (!this.#isCalling) return;
      this.refuse(
        `${name} is a top-level variable that your handlers modify, so checks can't read it (each node has its own copy). Move it into node.state.`,
      );
    };
    const stale = code === protocol ? changed : [];
    // We can't intercept reads of a closure variable, such as `store.get<items>`, because it isn't at the top level.
    // Instead, we intercept reads of its root (`store`) and reject any function that captures `items`.
    this.#captured = stale.flatMap((name) => /<([^<>]+)>$/.exec(name)?.[1] ?? []);
    const names = new Set(stale.map((name) => (name.endsWith('>') ? rootOf(name) : name)));
    this.#instance = this.realm.instantiate({
      names: [...new Set([...names, ...this.#variablesThatCapture()])],
      onRead,
      onCatch: (error) => this.#noteCaught(error),
    });
    this.exported = asRecord(this.#instance.exported, 'export default');
    let declared: Lookup | undefined;
    const findDeclared = (): Lookup => {
      const own = new NamedValues(this.#instance);
      return protocol === undefined || protocol === code ? own : withSharedValues(protocol, own);
    };
    this.#reviver = new StateReviver({
      declared: (name) =>
        name.includes('<') && !hasDebugger()
          ? this.refuse(
              `The state refers to ${name}, which is inside a closure that checks can't read. Move the declaration to the top level of the file.`,
            )
          : (declared ??= findDeclared()).get(name),
      isCompared: (name) => this.#isCompared(name),
      builtIn: (name) => this.realm.builtIn(name),
      refuse: (message) => this.refuse(message),
    });
  }

  /** Returns the top-level variables whose functions share a modified variable, as in `const { add, size } = makeSet()`. */
  #variablesThatCapture(): readonly string[] {
    if (this.#captured.length === 0) return [];
    const { code, names, generated, loaders, variables } = this.realm.instantiate();
    const values = variables();
    return names.filter((name, i) => {
      const value = values[i];
      if (typeof value !== 'function' || generated.has(name) || loaders.has(name)) return false;
      return findCaptured(Syntax.of(code), value, this.#captured) !== undefined;
    });
  }

  /** Returns all the values in which the module's functions could keep state between calls. */
  memory(): readonly unknown[] {
    return [this.exported, ...this.#instance.variables()];
  }

  /**
   * Calls a function. If it throws a TypeError, it may have written to a read-only argument, so we retry with a copy.
   * @param argument Builds the argument from recorded states.
   * @throws {UnreadableError} even if the function catches that error.
   */
  call(judge: UserFunction, argument: (revive: Reviver) => unknown, first: Access): unknown {
    this.#judge = judge;
    if (this.#captured.length > 0) this.#refuseCaptured(judge);
    for (let access = this.#access.get(judge) ?? first; ;) {
      const given = access;
      try {
        const result = this.#callOnce(
          judge,
          argument((recorded) => this.#reviver.revive(recorded, given)),
        );
        // Retry even if the function caught the error from a failed write. The exception is a deep copy: it's fully
        // writable, so we didn't cause the failure and can ignore it.
        const caught = this.#caught.find((error) => given !== 'deep-copy' || needsInternals(error));
        if (caught !== undefined) throw caught;
        if (access !== first) this.#access.set(judge, access);
        return result;
      } catch (error) {
        const next = NEXT_ACCESS[access];
        if (next === undefined || !isTypeError(error)) throw error;
        access = next;
      }
    }
  }

  refuse(message: string): never {
    throw (this.#unreadable = new UnreadableError(message));
  }

  #noteCaught(error: unknown): void {
    if (
      this.#isCalling &&
      isTypeError(error) &&
      (needsInternals(error) || FAILED_WRITE.test(String(error)))
    )
      this.#caught.push(error);
  }

  /** Whether the current function might compare a value to this constant. Searches all code except other checks. */
  #isCompared(name: string): boolean {
    const known = getOrInsert(this.#compared, this.#judge, () => new Map());
    return getOrInsert(known, name, () => {
      const others = CHECK_SECTIONS.flatMap((part) => Object.values(Object(this.exported[part])));
      const syntax = Syntax.of(this.#instance.code);
      const ignored = others
        .map(String)
        .filter((source) => source !== String(this.#judge))
        .flatMap((source) => definitionsWith(syntax, source));
      return mayCompare(syntax, name, ignored);
    });
  }

  #refuseCaptured(judge: UserFunction): void {
    if (!this.#capturedBy.has(judge))
      this.#capturedBy.set(
        judge,
        findCaptured(Syntax.of(this.#instance.code), judge, this.#captured),
      );
    const name = this.#capturedBy.get(judge);
    if (name !== undefined)
      this.refuse(
        `${name} is a variable that your handlers modify, so checks can't read it (each node has its own copy). Move it into node.state.`,
      );
  }

  #callOnce(judge: UserFunction, argument: unknown): unknown {
    this.#unreadable = undefined;
    if (this.#caught.length > 0) this.#caught = [];
    this.#isCalling = true;
    try {
      const result = judge(argument);
      this.#throwIfUnreadable();
      return result;
    } finally {
      this.#isCalling = false;
    }
  }

  #throwIfUnreadable(): void {
    if (this.#unreadable !== undefined) throw this.#unreadable;
  }
}

/** Checks the error's name instead of using `instanceof`, because the error may come from the user code's realm. */
function isTypeError(error: unknown): boolean {
  return Reflect.get(Object(error), 'name') === 'TypeError';
}

/** Returns the protocol's declared values. If the checks file has an identical declaration, we use that one. */
function withSharedValues(protocol: string, own: Lookup): Lookup {
  const values = new NamedValues(Realm.of(protocol).instantiate());
  const known = new Map<string, unknown>();
  const find = (name: string): unknown => {
    const [ours, theirs] = [own.get(name), values.get(name)];
    return ours !== undefined && isIdentical(fingerprint(ours), fingerprint(theirs))
      ? ours
      : theirs;
  };
  return { get: (name) => getOrInsert(known, name, () => find(name)) };
}

function fingerprint(value: unknown): unknown {
  if (typeof value === 'function' || typeof value === 'symbol') return value.toString();
  return [String(Object(value).constructor), takeSnapshot(value)];
}
