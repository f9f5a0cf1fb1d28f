/**
 * The casts that give services their public types. Services are built from tables of methods, so the compiler
 * cannot check them against `api.ts`; a test compares the two.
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

/** Adds the groups, which come and go at run time, to the type of an object. */
export function withGroups<Base extends object, Gid extends string>(
  base: Base,
): Base & Record<Gid, GroupServices> {
  return base as Base & Record<Gid, GroupServices>;
}

/** A user's function with any parameters: the caller decides what it gets. */
export function asRpcFunction(fn: (...args: never[]) => unknown): Callable {
  return fn as Callable;
}
