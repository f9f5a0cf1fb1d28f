/** A rule or an attacker in JavaScript or TypeScript. */
import { invariant } from '../../core/errors.ts';
import type { Random } from '../../core/random.ts';
import { findLoopLine } from '../sandbox/loop-guard.ts';
import { NO_STEP, Realm } from '../sandbox/realm.ts';
import { runWithStepLimit } from '../sandbox/step-limit.ts';
import {
  type FunctionCall,
  type FunctionCopy,
  FunctionFailure,
  type FunctionSource,
  type Returned,
} from './function-copy.ts';

export class ScriptFunction implements FunctionCopy {
  readonly nothing = 'null';
  readonly #source: FunctionSource;
  readonly #realm: Realm;
  readonly #exported: unknown;

  /** @throws {FunctionFailure} if the code doesn't export a function. */
  constructor(
    source: FunctionSource,
    realm = Realm.of(source.code),
    exported = load(realm, source),
  ) {
    this.#source = source;
    this.#realm = realm;
    this.#exported = exported;
  }

  get place(): string {
    const { code, file } = this.#source;
    const start = code.indexOf(String(this.#exported));
    const line = code.slice(0, start).split('\n').length;
    return (start < 0 ? undefined : this.#realm.lineOf(() => line)) ?? file;
  }

  copy(exported: unknown = this.#realm.run(NO_STEP, () => this.#realm.load())): ScriptFunction {
    return new ScriptFunction(this.#source, this.#realm, exported);
  }

  call(call: FunctionCall): Returned {
    try {
      const value = runWithStepLimit(() => this.#run(call));
      // The realm has its own classes, so `instanceof` wouldn't work.
      const isSingle =
        ArrayBuffer.isView(value) && Reflect.get(value, Symbol.toStringTag) === 'Float32Array';
      return { value, isSingle };
    } catch (error) {
      throw new FunctionFailure(this.#realm.describe(error));
    }
  }

  findLoop(call: FunctionCall): string | undefined {
    // Load a fresh copy, because the profiler can't report lines in code that's already optimized.
    const fresh = new ScriptFunction(this.#source, Realm.fresh(this.#source.code));
    return fresh.#realm.lineOf((file) => findLoopLine(() => fresh.#run(call), file));
  }

  #run({ args, stream, log = ignore }: FunctionCall): unknown {
    const exported = this.#exported;
    invariant(
      typeof exported === 'function',
      'The module must export a function every time it is loaded',
    );
    let numbers: Random | undefined;
    const random = (): number => (numbers ??= stream()).float();
    return this.#realm.run({ now: 0, random, log }, (): unknown =>
      Reflect.apply(exported, undefined, args()),
    );
  }
}

function load(realm: Realm, { first, fields }: FunctionSource): unknown {
  let found: unknown;
  try {
    found = realm.loadWithTimeLimit();
  } catch (error) {
    throw new FunctionFailure(realm.describe(error));
  }
  if (typeof found === 'function') return found;
  const parameters = [first ?? [], `{ ${fields.slice(0, 2).join(', ')} }`].flat().join(', ');
  const names = typeof found === 'object' && found !== null ? Object.keys(found) : [typeof found];
  throw new FunctionFailure({
    text: `Expected export default (${parameters}) => ..., but found ${names.join(', ') || 'nothing'}`,
  });
}

function ignore(): void {}
