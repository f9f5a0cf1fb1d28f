/** Receives the calls that `hidden-variables.ts` and `module-rewriter.ts` add to one copy of a module. */
import { type HiddenVariable, hasSeparateFields } from './hidden-variables.ts';
import type { ModuleProbe } from './module-rewriter.ts';
import { tryRead } from '../../core/errors.ts';

/** Reports each read of the given top-level or hidden variables. */
export interface ReadTrap extends Pick<ModuleProbe, 'onCatch'> {
  readonly names: readonly string[];
  readonly onRead: (name: string) => void;
}

export class VariableProbe implements ModuleProbe {
  readonly hidden: HiddenVariable[] = [];
  readonly #trap: ReadTrap;
  readonly #trapped: HiddenVariable[] = [];
  readonly #counts = new Map<string, number>();
  expose: ModuleProbe['expose'] = (...args) => void this.#add(...args);

  constructor(trap: ReadTrap) {
    this.#trap = trap;
  }

  onCatch(error: unknown): void {
    this.#trap.onCatch(error);
  }

  onRead(site: string, value: unknown): unknown {
    const found = this.#trapped.find(
      (it) => it.site === site && Object.is(it.owner ?? it.read(), value),
    );
    if (found !== undefined || this.#trap.names.includes(site))
      this.#trap.onRead(found?.name ?? site);
    return value;
  }

  /** Treats the arguments of `bind` as hidden variables, and returns the function to use in place of `bound`. */
  onBind(bound: Function, values: readonly unknown[]): unknown {
    const [receiver, ...others] = values;
    const isSeparate = hasSeparateFields(receiver);
    if (isSeparate) this.#add('this', undefined, () => receiver);
    const variable = this.#add('bound', undefined, () => (isSeparate ? others : values));
    if (!this.#trapped.includes(variable)) return bound;
    return (...args: unknown[]): unknown => {
      this.#trap.onRead(variable.name);
      return bound(...args);
    };
  }

  #add(
    site: string,
    offset: number | undefined,
    read: () => unknown,
    owner?: object,
  ): HiddenVariable {
    const key = `<${site.replace(/ .*/, '')}>`;
    const count = this.#counts.get(key) ?? 0;
    this.#counts.set(key, count + 1);
    // Reading a variable throws if its scope ended before the declaration ran.
    const variable = { name: `${key}[${count}]`, site, offset, read: () => tryRead(read), owner };
    this.hidden.push(variable);
    // In a trace from version 0.4 or earlier, a name ends with its key.
    if (this.#trap.names.some((it) => it === variable.name || it.endsWith(key)))
      this.#trapped.push(variable);
    return variable;
  }
}
