/**
 * Names the values that a module creates when it loads, such as `Role.Leader` or `Log.prototype`. Each node has its own
 * copy of the module, and so do the checks, so a recorded state refers to these values by name.
 *
 * A name is a top-level variable followed by any number of steps: `.key` for a property, `[i]` for the value at a
 * position in a Map, and `<name>` for a closure variable or private field.
 */
import { types as is } from 'node:util';
import { itemAt } from '../core/item-at.ts';
import { sourceOf } from '../syntax/functions.ts';
import { HolderSearch, readHidden, type Holder } from './hidden-variables.ts';
import type { ModuleInstance } from './realm.ts';

const WELL_KNOWN_SYMBOLS = Object.getOwnPropertyNames(Symbol)
  .map((key): [string, unknown] => [`Symbol.${key}`, Reflect.get(Symbol, key)])
  .filter(([, value]) => typeof value === 'symbol');

/** The name that we give the default export. `default` is a keyword, so it can't clash with a variable. */
const EXPORT = 'default';

/** Caches each module's hidden variables. The key is the `names` array, which all copies of a module share. */
const holdersByModule = new WeakMap<object, ReadonlyMap<string, Holder>>();

/** Finds a module's hidden variables. The search is slow, so it only runs for the first copy of the module. */
export function holdersIn(instance: ModuleInstance): ReadonlyMap<string, Holder> {
  const holders =
    holdersByModule.get(instance.names) ??
    new NamedValues(instance, new HolderSearch(instance)).holders;
  holdersByModule.set(instance.names, holders);
  return holders;
}

export class NamedValues {
  /** The shortest name of each value. */
  readonly names = new Map<unknown, string>();
  /** The values that have more than one name. */
  readonly aliased = new Set<unknown>();
  /** The functions and objects that have hidden variables, keyed by name. */
  readonly holders: ReadonlyMap<string, Holder>;
  /** Has every name of a value, but only the shortest name of its parent. */
  readonly #values = new Map<string, unknown>();

  /**
   * Call this before any of the module's functions has run.
   * @param search Set only for the first pass over a module, which finds its hidden variables.
   */
  constructor(instance: ModuleInstance, search?: HolderSearch) {
    this.holders = search?.holders ?? holdersIn(instance);
    for (const [i, value] of instance.variables().entries()) {
      const name = itemAt(instance.names, i);
      if (!instance.generated.has(name)) this.#add(name, value);
    }
    if (instance.mayHideKeys)
      for (const [name, value] of WELL_KNOWN_SYMBOLS) this.#add(name, value);
    if (search !== undefined || this.holders.size > 0) this.#add(EXPORT, instance.exported);
    for (const [value, name] of this.names) {
      if (typeof value === 'symbol' || isPrimitiveList(value)) continue;
      search?.inspect(name, Object(value));
      this.#addParts(name, Object(value), instance);
    }
  }

  /** Finds a value by any of its names. */
  get(name: string): unknown {
    if (this.#values.has(name)) return this.#values.get(name);
    for (const { index } of name.matchAll(/[.[<]/g)) {
      const prefix = name.slice(0, index);
      const shortest = this.names.get(this.#values.get(prefix)) ?? prefix;
      if (shortest !== prefix) return this.get(shortest + name.slice(index));
    }
    return undefined;
  }

  #add(name: string, value: unknown): void {
    if (Object(value) !== value && typeof value !== 'symbol') return;
    this.#values.set(name, value);
    if (this.names.has(value)) this.aliased.add(value);
    else this.names.set(value, name);
  }

  #addParts(name: string, owner: object, { constructors }: ModuleInstance): void {
    const hidden = this.holders.get(name)?.keys;
    if (hidden !== undefined)
      for (const [i, item] of readHidden(owner, hidden).entries())
        this.#add(`${name}<${hidden[i]}>`, item);
    for (const key of Object.keys(owner))
      this.#add(`${name}.${key}`, Object.getOwnPropertyDescriptor(owner, key)?.value);
    if (typeof owner === 'function') {
      // Read `prototype` only if this might be a class. Reading it on an ordinary function allocates it, which is slow.
      if (owner.name === '' || constructors.has(owner.name) || sourceOf(owner).startsWith('class'))
        this.#add(`${name}.prototype`, owner.prototype);
    } else if (is.isMap(owner)) {
      let index = 0;
      Map.prototype.forEach.call(owner, (item) => this.#add(`${name}[${index++}]`, item));
    }
  }
}

/** Whether a value is an array whose items and fields are all numbers, strings, or other simple values. */
export function isPrimitiveList(value: unknown): boolean {
  return (
    Array.isArray(value) &&
    Object.values(value).every((item) => Object(item) !== item && typeof item !== 'symbol')
  );
}
