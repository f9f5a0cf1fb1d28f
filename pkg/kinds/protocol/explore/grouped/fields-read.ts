/**
 * Tracks which top-level fields of `node.state` some checks have read. A deterministic function gives the same result for
 * states that have the same keys and agree on every field that it read, so only one such state has to be checked.
 */
import { type UnknownRecord, isRecord, ownField } from '../../../../core/json.ts';
import { memoizeWeakly } from '../../../../core/memoize.ts';
import type { RecordedState } from '../../../../user-code/states/recorded-state.ts';

/** Whether a state is a plain object whose fields are independent. Any other state counts as read in full. */
const isSeparable = memoizeWeakly(
  ({ state, types: { parts = {}, ...root } = {} }: RecordedState): boolean =>
    isRecord(state) &&
    Object.keys(root).length === 0 &&
    !JSON.stringify(parts).includes('"is":"alias"'),
);

export class FieldsRead {
  readonly #fields = new Set<string>();
  readonly #watchFrozen = memoizeWeakly((state: UnknownRecord) =>
    Object.freeze(this.#withGetters(state)),
  );

  /** Increases whenever `keyOf` starts to tell more states apart. */
  get version(): number {
    return this.#fields.size;
  }

  /** Returns an equivalent state that notes each read. */
  readonly watch = (state: unknown, recorded: RecordedState): unknown => {
    if (!isRecord(state) || !isSeparable(recorded)) return state;
    return Object.isFrozen(state) ? this.#watchFrozen(state) : this.#withGetters(state);
  };

  /** Returns a key that's equal for states that the checks couldn't have told apart so far. */
  keyOf(recorded: RecordedState): string {
    const { state, types: { parts = {} } = {} } = recorded;
    if (!isRecord(state) || !isSeparable(recorded)) return JSON.stringify(recorded);
    return JSON.stringify(
      Object.keys({ ...state, ...parts }).map((field) =>
        this.#fields.has(field) ? [field, state[field], ownField(parts, field)] : field,
      ),
    );
  }

  /** We use getters rather than a proxy, which `structuredClone` would reject. */
  #withGetters(state: UnknownRecord): object {
    const watched: object = Object.create(Reflect.getPrototypeOf(state));
    for (const field of Object.keys(state))
      Object.defineProperty(watched, field, {
        enumerable: true,
        configurable: true,
        get: (): unknown => {
          this.#fields.add(field);
          return state[field];
        },
        set: (value: unknown) => {
          Object.assign(state, { [field]: value });
        },
      });
    return watched;
  }
}
