/** Uses the debugger to read values that JavaScript code can't access: closure variables and private fields. */
import type { Runtime } from 'node:inspector';
import { isRecord, propertiesOf } from '../../core/json.ts';
import { memoizeWeakly } from '../../core/memoize.ts';
import { parseFunction, sourceOf } from '../../syntax/functions.ts';

/** The global key under which we expose an object, because the debugger can only find objects by global name. */
const HANDLE = Symbol.for('murmuration.inspected');
const HANDLE_SOURCE = `globalThis[Symbol.for(${JSON.stringify(HANDLE.description)})]`;

/** The internal slots of a bound function. */
const BOUND = new Set(['[[TargetFunction]]', '[[BoundThis]]', '[[BoundArgs]]']);

/** Whether any of an object's classes has `#private` members. */
export function hasPrivateMembers(object: object): boolean {
  const prototype = Reflect.getPrototypeOf(object);
  return prototype !== null && inheritsPrivateMembers(prototype);
}

const inheritsPrivateMembers = memoizeWeakly((prototype: object): boolean => {
  const owner: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value;
  return (
    (typeof owner === 'function' && mentionsPrivateMembers(owner)) || hasPrivateMembers(prototype)
  );
});

function mentionsPrivateMembers(code: object): boolean {
  const syntax = sourceOf(code).includes('#') ? parseFunction(code)?.syntax : undefined;
  return syntax !== undefined && syntax.all('PrivateIdentifier').length > 0;
}

/**
 * Returns an object's private fields, or a function's captured variables (except top-level ones). Takes about 0.3 ms.
 */
export function hiddenValuesOf(object: object): readonly unknown[] {
  const session = new (process.getBuiltinModule('node:inspector').Session)();
  // Get the real global object, because under Jest, `globalThis` is a sandbox that the debugger can't access.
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
    return [...capturedIn(chain), ...values];
  } finally {
    Reflect.deleteProperty(global, HANDLE);
    session.disconnect();
  }
}

interface Properties {
  readonly internalProperties?: readonly Runtime.InternalPropertyDescriptor[] | undefined;
  readonly privateProperties?: readonly Runtime.InternalPropertyDescriptor[];
}

/** Returns the variables in a scope chain, except those in the file's top-level scope and the global scopes. */
function capturedIn(chain: unknown): readonly unknown[] {
  const scopes = Array.isArray(chain) ? Array.from(chain).filter(isRecord) : [];
  const file = scopes.findLastIndex(({ description }) => String(description).startsWith('Closure'));
  return scopes
    .slice(0, Math.max(0, file))
    .flatMap(({ object }) => Object.values(propertiesOf(object)));
}

/** Returns the response to a debugger request. It's available synchronously, because the session is on this thread. */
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
