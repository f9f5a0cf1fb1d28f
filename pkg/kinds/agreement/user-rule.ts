/** Loads and calls a user's averaging rule, and turns its failures into errors that name the line and the arguments. */
import type { OwnRule, RuleContext } from '../../algorithms/agreement/own-rule.ts';
import { LabError, invariant } from '../../core/errors.ts';
import { findLoopLine, runWithTimeLimit } from '../../user-code/loop-guard.ts';
import { userCodeTimeouts, TimeLimitError } from '../../user-code/timeouts.ts';
import { Realm, type ThrownError } from '../../user-code/realm.ts';
import { dropOldest, getOrInsert } from '../../core/maps.ts';

/** The rule did not give a number. The message says where, and for which values. */
export class RuleError extends LabError {
  constructor(message: string) {
    super('ERR_PROTOCOL', message);
  }
}

/** As many as there are cached realms. Only a sweep alternates between rules. */
const CACHED_MAX = 8;

/** Most values that are listed in a message. */
const LISTED_MAX = 12;

export class UserRule {
  static readonly #cache = new Map<string, UserRule>();
  readonly #code: string;
  readonly #file: string;
  readonly #realm: Realm;
  readonly #rule: OwnRule;
  /** The arguments of the last call. */
  #lastArguments: readonly [values: readonly number[], context: RuleContext] | undefined;

  private constructor(code: string, file: string, rule?: OwnRule) {
    this.#code = code;
    this.#file = file;
    this.#realm = Realm.of(code);
    this.#rule = rule ?? loadRule(this.#realm, file);
  }

  /**
   * Loads and validates a rule. Call `instantiate` on the result before applying it.
   * @param file Names the rule in errors that have no line number.
   * @throws {RuleError} when the code has no rule.
   */
  static of(code: string, file = 'the rule'): UserRule {
    const rule = getOrInsert(UserRule.#cache, code, () => new UserRule(code, file));
    dropOldest(UserRule.#cache, CACHED_MAX);
    return rule;
  }

  /**
   * A copy with its own top-level variables. A rule may remember things, so each node in each run needs its own.
   * @param exported The default export of a new evaluation of the module.
   */
  instantiate(
    exported: unknown = this.withConsole(
      () => undefined,
      () => this.#realm.load(),
    ),
  ): UserRule {
    invariant(isRule(exported), 'a module exports the same every time');
    return new UserRule(this.#code, this.#file, exported);
  }

  /** The rule. @throws {RuleError} when it gives no number. */
  readonly apply: OwnRule = (values, context) => {
    this.#lastArguments = [values, context];
    const rule = this.#rule;
    let result: unknown;
    try {
      // A copy, because the rule may modify its list.
      result = rule([...values], context);
    } catch (error) {
      throw this.#failure(this.#realm.describe(error));
    }
    if (typeof result === 'number' && Number.isFinite(result)) return result;
    throw this.#failure({ text: `returned ${describeResult(result)}, which is no finite number` });
  };

  /** Like `apply`, with a time limit, which costs about 50 us a call. */
  readonly applyWithTimeLimit: OwnRule = (values, context) => {
    try {
      return runWithTimeLimit(() => this.apply(values, context));
    } catch (error) {
      throw error instanceof TimeLimitError ? this.timeoutError() : error;
    }
  };

  /** Runs a task in which the rule may write to its console. */
  withConsole<T>(log: (text: string) => void, task: () => T): T {
    return this.#realm.run({ now: 0, random: noRandom, log }, task);
  }

  /** The error of the last call, which did not return. */
  timeoutError(): RuleError {
    const [values, context] = this.#lastArguments ?? [];
    // The profiler knows nothing of code that was optimized before it began, so it gets a fresh copy.
    const realm = Realm.fresh(this.#code);
    const rule = loadRule(realm, this.#file);
    const where =
      values === undefined || context === undefined
        ? undefined
        : realm.lineOf((file) => findLoopLine(() => rule([...values], context), file));
    const text = `did not return within ${userCodeTimeouts.stepMs} ms (a loop without end?)`;
    return this.#failure({ text, where });
  }

  #failure({ text, where }: Pick<ThrownError, 'text'> & Partial<ThrownError>): RuleError {
    const [values = [], context] = this.#lastArguments ?? [];
    const more = values.length > LISTED_MAX ? `, ... (${values.length} values)` : '';
    const list = `[${values.slice(0, LISTED_MAX).join(', ')}${more}]`;
    const sizes = `{ n: ${context?.n}, f: ${context?.f}, own: ${context?.own} }`;
    return new RuleError(`${where ?? this.place}: ${text}, given ${list} and ${sizes}`);
  }

  /** The line of the user's file in which the rule begins. */
  get place(): string {
    const start = this.#code.indexOf(String(this.#rule));
    const line = this.#code.slice(0, start).split('\n').length;
    return (start < 0 ? undefined : this.#realm.lineOf(() => line)) ?? this.#file;
  }
}

function loadRule(realm: Realm, file: string): OwnRule {
  let found: unknown;
  try {
    found = realm.loadWithTimeLimit();
  } catch (error) {
    const { text, where } = realm.describe(error);
    throw new RuleError(`${where ?? file}: ${text}`);
  }
  if (isRule(found)) return found;
  const names = typeof found === 'object' && found !== null ? Object.keys(found) : [typeof found];
  throw new RuleError(
    `${file}: expected export default (values, { n, f }) => ..., found ${names.join(', ') || 'nothing'}`,
  );
}

function isRule(found: unknown): found is OwnRule {
  return typeof found === 'function';
}

function noRandom(): never {
  throw new Error(
    "a rule can't use random numbers, because the integrity check must be able to repeat its results",
  );
}

function describeResult(result: unknown): string {
  if (typeof result === 'string') return JSON.stringify(result);
  if (typeof result !== 'object' || result === null) return String(result);
  return `a ${Object.prototype.toString.call(result).slice(8, -1)}`;
}
