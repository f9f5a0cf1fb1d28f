/** Decides which of a run's requests the `linearizable` check covers. */
import { objectOf } from '../../../checkers/record-fields.ts';
import type { Json } from '../../../core/json.ts';
import { memoizeWeakly } from '../../../core/memoize.ts';
import type { PlannedRequest, ProtocolPlan } from '../../../user-code/plan.ts';
import { REGISTER_OPERATIONS } from '../schema.ts';

type Request = Pick<PlannedRequest, 'name' | 'args'>;

export function isRegisterRequest({ name }: Request): boolean {
  return REGISTER_OPERATIONS.includes(name);
}

/** Whether the requests are for a store. Alongside other requests, a `read` alone could be a counter's or a log's. */
export function asksRegisters({ requests }: Pick<ProtocolPlan, 'requests'>): boolean {
  return areForStore(requests);
}

const areForStore = memoizeWeakly((requests: readonly Request[]): boolean => {
  const own = requests.filter(isRegisterRequest);
  const reads = own.filter(({ name }) => name === 'read').length;
  return own.length === requests.length ? own.length > 0 : reads > 0 && reads < own.length;
});

/** Returns the keys that other requests name, and may therefore change. */
export function skippedKeys({ requests }: Pick<ProtocolPlan, 'requests'>): ReadonlySet<string> {
  const others = requests.filter((it) => !isRegisterRequest(it) && field(it.args, 'key') !== null);
  return new Set(others.map(registerKeyOf));
}

/** Returns a request's key as JSON. */
export function registerKeyOf({ args }: Request): string {
  return JSON.stringify(field(args, 'key'));
}

export function field(args: Json, name: string): Json {
  return objectOf(args)?.[name] ?? null;
}
