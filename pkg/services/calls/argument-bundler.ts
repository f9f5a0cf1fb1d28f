/**
 * Adds the code that a call's arguments need on another node. For `routes.put`, that's the service's inherited methods.
 * For `groups.put`, it's the service templates that the program added here, which other nodes may not have.
 */
import { LabError, errorCode, errorText } from '../../core/errors.ts';
import { isCallable, type Callable } from '../../wire/values/callable.ts';
import { portableMembers, prototypesOf } from './class-members.ts';
import type { Serializer } from './serializer.ts';
import { type UnknownRecord, isRecord, propertiesOf } from '../../core/json.ts';

type FunctionsByName = Readonly<Record<string, Callable>>;

export class ArgumentBundler {
  readonly #serializer: Serializer;
  readonly #templates: () => UnknownRecord;

  /** @param templates The templates that the program has added on this node. */
  constructor(serializer: Serializer, templates: () => UnknownRecord) {
    this.#serializer = serializer;
    this.#templates = templates;
  }

  /** Bundles the arguments and serializes them immediately with `Serializer.snapshot`. */
  snapshot(service: unknown, method: unknown, args: readonly unknown[]): readonly unknown[] {
    const [first, ...more] = args;
    if (method !== 'put' || args.length === 0) return this.#serializer.snapshot(args);
    if (service === 'routes') return this.#serializer.snapshot([this.#withMethods(first), ...more]);
    if (service === 'groups')
      return this.#serializer.snapshot([this.#withTemplates(first), ...more]);
    return this.#serializer.snapshot(args);
  }

  /**
   * Copies inherited methods onto the object, because serialization would drop them.
   * @throws {LabError} any error from `pack`, or `ERR_UNENCODABLE` if a method doesn't work outside its class. If the
   *   service has function properties of its own, methods that can't be sent are skipped without an error.
   */
  #withMethods(service: unknown): unknown {
    if (!isRecord(service) || Object.prototype.toString.call(service) !== '[object Object]')
      return service;
    const { compile } = this.#serializer;
    const found = Object.entries(inheritedMethods(service));
    const members = compile === undefined ? {} : portableMembers(service, compile);
    if (found.length + Object.keys(members).length === 0) return service;
    const own = { ...service };
    const maySkip = Object.values(own).some((value) => isCallable(value));
    const methods = found.filter(([name, method]) => {
      const error = this.#shippingError(method);
      if (error === undefined || maySkip) return error === undefined;
      if (errorCode(error) === 'ERR_CODE_REFUSED') throw error;
      throw new LabError(
        'ERR_UNENCODABLE',
        `Can't send the service because its method "${name}" doesn't work outside its class. The method may ` +
          `use private fields (#name). The error was: ${errorText(error)}`,
        { cause: error },
      );
    });
    return { ...Object.fromEntries(methods), ...own, ...members };
  }

  /** @param config A group name or configuration object. Templates that can't be serialized are skipped. */
  #withTemplates(config: unknown): unknown {
    const added = Object.entries(this.#templates());
    const templates = added.filter(([, make]) => this.#shippingError(make) === undefined);
    if (templates.length === 0) return config;
    const more = { templates: Object.fromEntries(templates) };
    if (typeof config === 'string') return { gid: config, ...more };
    const isConfig = Object.prototype.toString.call(config) === '[object Object]';
    return isConfig ? { ...more, ...propertiesOf(config) } : config;
  }

  /** Returns the error, if any, from serializing and deserializing a function, as sending it to a peer would. */
  #shippingError(fn: unknown): unknown {
    try {
      this.#serializer.unpackArguments(this.#serializer.pack([fn]));
      return undefined;
    } catch (error) {
      return error;
    }
  }
}

/** Returns the methods that an object inherits from its class and base classes. */
function inheritedMethods(service: object): FunctionsByName {
  const methods: Record<string, Callable> = {};
  for (const prototype of prototypesOf(service)) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(prototype))) {
      if (isCallable(value) && !(name in Object.prototype)) methods[name] ??= value;
    }
  }
  return methods;
}
