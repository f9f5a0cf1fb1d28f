/** Uses the debugger to read what JavaScript hides from the program itself: captured variables and private fields. */
import type { Runtime } from 'node:inspector';
import { isRecord } from '../core/json.ts';

/** The debugger can reach an object only through a global name. */
const HANDLE = Symbol.for('murmuration.inspected');
const HANDLE_SOURCE = `globalThis[Symbol.for(${JSON.stringify(HANDLE.description)})]`;

/** The internal slots of a bound function. */
const BOUND = new Set(['[[TargetFunction]]', '[[BoundThis]]', '[[BoundArgs]]']);

/**
 * Returns an object's private fields, or a function's captured variables (except top-level ones). Takes about 0.3 ms.
 */
export function hiddenValuesOf(object: object): readonly unknown[] {
  return hiddenEntriesOf(object).map(([, value]) => value);
}

/** Node.js can be built without a debugger, and its permission model blocks access to the debugger. */
export function hasDebugger(): boolean {
  return process.features.inspector && !('permission' in process);
}

type Entry = readonly [name: string, value: unknown];

/** Like `hiddenValuesOf`, but includes the name of each value. Inner scopes come first. */
export function hiddenEntriesOf(object: object): readonly Entry[] {
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  // Under Jest, `globalThis` is a sandbox that the debugger doesn't see.
  const global = process.getBuiltinModule('node:vm').runInThisContext('globalThis');
  session.connect();
  Reflect.set(global, HANDLE, object);
  try {
    const { objectId = '' } = answerOf<Runtime.EvaluateReturnType>((done) =>
      session.post('Runtime.evaluate', { expression: HANDLE_SOURCE }, done),
    ).result;
    const { internalProperties = [], privateProperties = [] } = answerOf<Properties>((done) =>
      session.post('Runtime.getProperties', { objectId, ownProperties: true }, done),
    );
    const scopes = internalProperties.find(({ name }) => name === '[[Scopes]]');
    const others = [
      ...privateProperties,
      ...internalProperties.filter(({ name }) => BOUND.has(name)),
    ];
    const call = {
      objectId,
      functionDeclaration: `function (...values) { ${HANDLE_SOURCE} = values; }`,
      arguments: [scopes, ...others].map((property) => property?.value ?? {}),
    };
    answerOf((done) => session.post('Runtime.callFunctionOn', call, done));
    const [chain, ...values]: readonly unknown[] = Reflect.get(global, HANDLE);
    return [...capturedIn(chain), ...others.map(({ name }, i): Entry => [name, values[i]])];
  } finally {
    Reflect.deleteProperty(global, HANDLE);
    session.disconnect();
  }
}

interface Properties {
  readonly internalProperties?: readonly Runtime.InternalPropertyDescriptor[] | undefined;
  readonly privateProperties?: readonly Runtime.InternalPropertyDescriptor[];
}

/** Skips the outermost closure, which is the file itself, and the global scopes beyond it. */
function capturedIn(chain: unknown): readonly Entry[] {
  const scopes = Array.isArray(chain) ? Array.from(chain).filter(isRecord) : [];
  const file = scopes.findLastIndex(({ description }) => String(description).startsWith('Closure'));
  return scopes.slice(0, Math.max(0, file)).flatMap(({ object }) => Object.entries(Object(object)));
}

/** The session runs on this thread, so the response is available as soon as `post` returns. */
function answerOf<Answer>(
  post: (callback: (error: Error | null, answer: Answer) => void) => void,
): Answer {
  let outcome: { readonly error: Error | null; readonly answer: Answer } | undefined;
  post((error, answer) => {
    outcome = { error, answer };
  });
  if (outcome?.error !== null) throw outcome?.error ?? new Error("The debugger didn't respond");
  return outcome.answer;
}
