/** Rebuilds a node's state from its trace record. Reading a part that wasn't recorded throws an error. */
import { types as is } from 'node:util';
import { copyJson, isArray, isRecord, type Json, propertiesOf } from '../../core/json.ts';
import { itemAt } from '../../core/item-at.ts';
import { lockCollection, viewPrototype, type CollectionClass } from './collection-views.ts';
import type { RecordedState, StatePath, StateType } from './recorded-state.ts';
import { isIdentical, takeSnapshot } from './state-recorder.ts';

/**
 * How much of a restored state a user's function can modify, ordered from cheapest to safest.
 *
 * - `frozen`: nothing, so all calls can share the parts that haven't changed.
 * - `copy`: anything except the module's constants, which are passed directly so that `===` works on them.
 * - `deep-copy`: anything.
 */
export type Access = 'frozen' | 'copy' | 'deep-copy';

export interface ReviverOptions {
  /** Finds one of the module's top-level values by its name. */
  readonly declared: (name: string) => unknown;
  /** Whether the user function that we're calling might compare a value to the named constant by identity. */
  readonly isCompared: (name: string) => boolean;
  /** Returns a global from the user's realm, such as its `Set`. */
  readonly builtIn: (name: string) => unknown;
  /** Throws an error that says why a part can't be read. */
  readonly refuse: (message: string) => never;
}

type Container = Record<string | number, unknown>;

/** The working state for one call to `revive`. */
interface Revival {
  readonly access: Access;
  /** Repeated references to the same object. They're filled in last, once the referenced objects exist. */
  readonly aliases: {
    readonly parent: Container;
    readonly key: string | number;
    readonly path: StatePath;
  }[];
  readonly containers: object[];
  /** The number of values that can't be frozen. We can't cache such a value, or anything that contains one. */
  unfrozen: number;
}

const TYPED_ARRAY = /(?:Int|Uint|Float)\d+(?:Clamped)?Array$/;
const INDEX = /^\d+$/;

export class StateReviver {
  readonly #options: ReviverOptions;
  /** Frozen values, keyed by the JSON object that they were rebuilt from. */
  readonly #shared = new WeakMap<object, { readonly type: StateType; readonly value: unknown }>();
  readonly #roots = new WeakMap<RecordedState, unknown>();
  readonly #constantStates = new Map<string, Json>();

  constructor(options: ReviverOptions) {
    this.#options = options;
  }

  revive(recorded: RecordedState, access: Access): unknown {
    const { state, types } = recorded;
    if (types === undefined) return access === 'frozen' ? freezeJson(state) : copyJson(state);
    if (access === 'frozen' && this.#roots.has(recorded)) return this.#roots.get(recorded);
    const revival: Revival = { access, aliases: [], containers: [], unfrozen: 0 };
    const root = this.#revive(state, types, 'state', revival);
    for (const { parent, key, path } of revival.aliases) {
      const [field] = path;
      // An external program can refer to a field that `protocol.watch` leaves out.
      if (isRecord(state) && field !== undefined && !(field in state))
        this.#hide(parent, key, `state.${field} wasn't recorded. Add ${field} to protocol.watch.`);
      else parent[key] = path.reduce(partOf, root);
    }
    if (access !== 'frozen') return root;
    for (const container of revival.containers) Object.freeze(container);
    if (revival.unfrozen === 0) this.#roots.set(recorded, root);
    return root;
  }

  #revive(json: Json, type: StateType | undefined, path: string, revival: Revival): unknown {
    if (type === undefined) return revival.access === 'frozen' ? freezeJson(json) : copyJson(json);
    const constant = this.#constant(json, type, revival);
    if (constant !== undefined) return constant;
    if (typeof json !== 'object' || json === null) return this.#leaf(json, type, path, revival);
    if (revival.access !== 'frozen') return this.#container(json, type, path, revival);
    const known = this.#shared.get(json);
    if (known?.type === type) return known.value;
    const before = revival.unfrozen + revival.aliases.length;
    const value = this.#container(json, type, path, revival);
    // Don't cache a part that has unfrozen values or aliases. An alias points into this particular state.
    if (before === revival.unfrozen + revival.aliases.length)
      this.#shared.set(json, { type, value });
    return value;
  }

  /** Returns the top-level constant that a recorded value refers to, or undefined if the value must be rebuilt. */
  #constant(json: Json, { name }: StateType, revival: Revival): unknown {
    if (name === undefined) return undefined;
    const value = this.#options.declared(name);
    if (typeof value !== 'object' || value === null) return value;
    if (is.isSet(value) || is.isMap(value)) {
      // Pass the real Set or Map only to functions that compare it by identity. Other functions get a view
      // (`collection-views.ts`), which can also be read as an array.
      revival.unfrozen += 1;
      if (!this.#options.isCompared(name)) return undefined;
    }
    if (revival.access === 'deep-copy' || is.isDate(value) || ArrayBuffer.isView(value))
      return undefined;
    if (!this.#constantStates.has(name)) this.#constantStates.set(name, takeSnapshot(value));
    return isIdentical(json, this.#constantStates.get(name)) ? lockConstant(value) : undefined;
  }

  #leaf(json: Json, type: StateType, path: string, revival: Revival): unknown {
    switch (type.is ?? '') {
      case 'undefined':
        return undefined;
      case '-0':
        return -0;
      case 'number':
        return Number(json);
      case 'bigint':
        return typeof json === 'string' ? BigInt(json) : undefined;
      case 'symbol':
        return this.#symbol(type);
      case 'function':
        return () =>
          this.#options.refuse(
            `${path} is a function that can't be recorded. Make it a top-level function, or a method of a top-level class.`,
          );
      default:
        return this.#construct(json ?? Number.NaN, type.fields ?? {}, type, path, revival);
    }
  }

  #symbol({ name, description, isRegistered }: StateType): symbol {
    const declared = name === undefined ? undefined : this.#options.declared(name);
    if (typeof declared === 'symbol') return declared;
    return isRegistered === true ? Symbol.for(description ?? '') : Symbol(description);
  }

  #container(json: object, type: StateType, path: string, revival: Revival): object {
    if (TYPED_ARRAY.test(type.is ?? '')) {
      const { length } = Object.keys(json).filter((key) => INDEX.test(key));
      return this.#construct(length, json, type, path, revival);
    }
    // V8 spreads a frozen array much faster than it slices one.
    const container: Container = isArray(json)
      ? Object.assign([...json], type.fields)
      : { ...json };
    // Frozen JSON is frozen throughout.
    const isReady =
      revival.access === 'frozen' && !type.parts && !type.fields && Object.isFrozen(json);
    if (!isReady) this.#reviveParts(container, container, type, path, revival);
    revival.containers.push(container);
    return this.#finish(container, type, path);
  }

  /** Rebuilds a Date from its time, or a typed array from its length. Neither one can be frozen. */
  #construct(
    argument: Json,
    properties: object,
    type: StateType,
    path: string,
    revival: Revival,
  ): object {
    revival.unfrozen += 1;
    const object: Container = Reflect.construct(this.#classOf(type), [argument]);
    // Define the properties, because assigning one that shadows a getter, such as `length`, would throw.
    Object.defineProperties(object, Object.getOwnPropertyDescriptors({ ...properties }));
    this.#reviveParts(object, propertiesOf(properties), type, path, revival);
    return this.#finish(object, type, path);
  }

  /** Replaces the properties that were copied from `json` into `container` with the values that they stand for. */
  #reviveParts(
    container: Container,
    json: Readonly<Container>,
    { parts = {}, fields = {} }: StateType,
    path: string,
    revival: Revival,
  ): void {
    // Listing an array's keys would turn every index into a string.
    const length = isArray(json) ? json.length : 0;
    const names = Object.keys(isArray(json) ? fields : json);
    for (let i = 0; i < length + names.length; i++) {
      const key = i < length ? i : itemAt(names, i - length);
      const part = Object.hasOwn(parts, key) ? parts[key] : undefined;
      // oxlint-disable-next-line typescript/no-unsafe-type-assertion
      const item = json[key] as Json;
      if (part === undefined) {
        if (revival.access === 'frozen') freezeJson(item);
        else if (typeof item === 'object') container[key] = copyJson(item);
        continue;
      }
      const place = i < length ? `${path}[${key}]` : `${path}.${key}`;
      if (part.is === 'hole') {
        Reflect.deleteProperty(container, key);
      } else if (part.is === 'too-deep') {
        this.#hide(
          container,
          key,
          `${place} is nested too deeply to be recorded. Use an array, or refer to objects by ID.`,
        );
      } else if (part.is === 'throws') {
        this.#hide(
          container,
          key,
          `${place} is a getter that throws an error in this state, or reads the clock. To read the clock, define it in a class.`,
        );
      } else if (part.is === 'alias') {
        revival.aliases.push({ parent: container, key, path: part.path ?? [] });
      } else {
        container[key] = this.#revive(item, part, place, revival);
      }
    }
  }

  /** Restores an object's class, and makes its unrecorded members throw when they're read. */
  #finish(object: object, type: StateType, path: string): object {
    if (type.is !== undefined) Object.setPrototypeOf(object, this.#prototypeOf(type));
    for (const lost of type.lost ?? []) {
      const key = typeof lost === 'string' ? lost : this.#symbol(lost);
      // Skip `Symbol.toStringTag`, because built-in functions read it and must not throw.
      if (key === Symbol.toStringTag) continue;
      const place = typeof key === 'string' ? `${path}.${key}` : `${path}[${String(key)}]`;
      this.#hide(
        object,
        key,
        `${place} can't be recorded. Use an ordinary field, or declare its class at the top level of the file.`,
      );
    }
    if (type.isProxy !== true) return object;
    return new Proxy(object, {
      get: (target, key, receiver): unknown =>
        typeof key === 'symbol' || key === 'toJSON' || key in target
          ? Reflect.get(target, key, receiver)
          : this.#options.refuse(
              `${path} is a Proxy, so its "${key}" property can't be recorded. Use an ordinary object.`,
            ),
    });
  }

  #prototypeOf(type: StateType): object | null {
    if (type.prototype === null) return null;
    const Class = this.#classOf(type);
    const prototype: object = propertiesOf(
      type.prototype === undefined ? Class.prototype : this.#options.declared(type.prototype),
    );
    return type.is === 'Set' || type.is === 'Map' ? viewPrototype(Class, prototype) : prototype;
  }

  #classOf({ is: name = 'Object' }: StateType): CollectionClass {
    const Class = this.#options.builtIn(name);
    // oxlint-disable-next-line typescript/no-unsafe-type-assertion
    return (
      typeof Class === 'function' ? Class : this.#options.builtIn('Object')
    ) as CollectionClass;
  }

  #hide(object: object, key: PropertyKey, message: string): void {
    Object.defineProperty(object, key, {
      configurable: true,
      // Make the user's symbol keys enumerable, so that spreading the object throws instead of silently dropping them.
      enumerable: typeof key === 'symbol' && !String(key).startsWith('Symbol(Symbol.'),
      get: () => this.#options.refuse(message),
    });
  }
}

/** Follows one key in an alias path. Paths refer to Set and Map items by position, so we convert those to arrays. */
function partOf(value: unknown, key: string | number): unknown {
  const isCollection =
    typeof key === 'number' && !isArray(value) && (is.isSet(value) || is.isMap(value));
  return Reflect.get(isCollection ? [...value] : propertiesOf(value), key);
}

function freezeJson(json: Json): Json {
  if (typeof json !== 'object' || json === null || Object.isFrozen(json)) return json;
  if (isArray(json)) for (const item of json) freezeJson(item);
  else if (isRecord(json)) for (const key in json) freezeJson(json[key] ?? null);
  return Object.freeze(json);
}

const locked = new WeakSet<object>();

/** Deeply freezes a constant, so that one user function can't change the value that another one sees. */
function lockConstant(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || locked.has(value) || ArrayBuffer.isView(value))
    return value;
  locked.add(value);
  if (is.isSet(value) || is.isMap(value)) {
    for (const item of value) lockConstant(item);
    if (Object.isExtensible(value)) lockCollection(value);
  }
  for (const key of Object.keys(value))
    lockConstant(Object.getOwnPropertyDescriptor(value, key)?.value);
  return Object.freeze(value);
}
