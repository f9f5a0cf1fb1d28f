/**
 * The casts that give services their public types. Services are built from method tables, so the compiler can't check
 * the services against `api.ts`. A test does that check instead.
 */
import type { GroupServices, LocalServices } from '../services/api.ts';
import type { Callable } from '../wire/values/callable.ts';
import type { Services } from '../services/node-services.ts';

export function asLocalServices(services: Services): LocalServices {
  return services as unknown as LocalServices;
}

export function asGroupServices(services: Services | undefined): GroupServices {
  return services as unknown as GroupServices;
}

/** Adds group properties to an object's type. The groups themselves are added and removed at runtime. */
export function withGroups<Base extends object, Gid extends string>(
  base: Base,
): Base & Record<Gid, GroupServices> {
  return base as Base & Record<Gid, GroupServices>;
}

/** Accepts a user function with any signature. The remote caller decides which arguments to pass. */
export function asRpcFunction(fn: (...args: never[]) => unknown): Callable {
  return fn as Callable;
}
