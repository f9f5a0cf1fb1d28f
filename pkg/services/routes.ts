/** The names under which the services of this node can be called. */
import { LabError } from '../core/errors.ts';
import { isCallable, type Callable } from '../wire/values/callable.ts';
import type { CallTarget } from './message.ts';
import { quotedService } from '../core/stored-phrases.ts';

/** An object whose functions are methods. */
export type Service = object;

export class Routes {
  readonly #builtIn = new Map<string, Service>();
  /** The services that programs have added, possibly under the name of a built-in one. */
  readonly #added = new Map<string, Service>();
  readonly #reserved: string;

  /** @param reserved The name of a built-in service that the node needs to work. */
  constructor(reserved: string) {
    this.#reserved = reserved;
  }

  /** Adds a built-in service. Only for the creation of the node. */
  addBuiltIn(name: string, service: Service): void {
    this.#builtIn.set(name, service);
  }

  /** @throws {LabError} `ERR_NO_SERVICE`, with the existing names. */
  get(name: string): Service {
    const service = this.#added.get(name) ?? this.#builtIn.get(name);
    if (service !== undefined) return service;
    const names = new Set([...this.#builtIn.keys(), ...this.#added.keys()]);
    names.delete(this.#reserved);
    const known = [...names].join(', ');
    throw new LabError('ERR_NO_SERVICE', `no service "${name}" on this node; it has ${known}`);
  }

  /**
   * The service with this method. If a service that replaces a built-in one lacks the method, the built-in
   * one is used, because nodes need each other's methods.
   * @throws {LabError} `ERR_NO_SERVICE`.
   */
  serviceFor({ service: name, method }: CallTarget): Service {
    const service = this.get(name);
    return findMethod(service, method) === undefined
      ? (this.#builtIn.get(name) ?? service)
      : service;
  }

  /**
   * Replaces an earlier service with that name.
   * @throws {LabError} `ERR_RESERVED`.
   */
  put(name: string, service: Service): void {
    this.#demandNotReserved(name);
    this.#added.set(name, service);
  }

  /**
   * If a service that replaces a built-in one is removed, the built-in one is available again. It can then be
   * removed too.
   * @returns the removed service; undefined when there was none.
   * @throws {LabError} `ERR_RESERVED`.
   */
  rem(name: string): Service | undefined {
    this.#demandNotReserved(name);
    const services = this.#added.has(name) ? this.#added : this.#builtIn;
    const service = services.get(name);
    services.delete(name);
    return service;
  }

  #demandNotReserved(name: string): void {
    if (name !== this.#reserved) return;
    throw new LabError(
      'ERR_RESERVED',
      `the node needs the service "${name}" for itself; choose another name`,
    );
  }
}

/**
 * A method of a service, its own or inherited from its class.
 * @throws {LabError} `ERR_NO_METHOD`, also for properties of every object, such as `constructor`.
 */
export function requireMethod(service: Service, name: string, method: string): Callable {
  const found = findMethod(service, method);
  if (found !== undefined) return found;
  throw new LabError(
    'ERR_NO_METHOD',
    `the service ${quotedService(name)} has no method "${method}"`,
  );
}

function findMethod(service: Service, method: string): Callable | undefined {
  const found: unknown = method in Object.prototype ? undefined : Reflect.get(service, method);
  return isCallable(found) ? found : undefined;
}
