/** Indexes a run's steps so we can look up any node's state after any step. Indices refer to `Steps.kept`. */
import type { DebugStep, Steps } from '../../lab/play/steps.ts';
import { parseStepData } from './step-detail.ts';
import { isRecord } from '../../core/json.ts';
import { getOrInsert } from '../../core/maps.ts';

/** A node's flattened state, as a map from field name to formatted value. */
export type StateFields = ReadonlyMap<string, string>;

export class StepHistory {
  readonly steps: Steps;
  /** For each node, the indices of the steps that changed its state. */
  readonly #changes = new Map<string, number[]>();

  constructor(steps: Steps) {
    this.steps = steps;
    for (const [index, { node, state }] of steps.kept.entries()) {
      if (state !== undefined) getOrInsert(this.#changes, node, () => []).push(index);
    }
  }

  stepAt(index: number): DebugStep | undefined {
    return this.steps.kept[index];
  }

  /** Returns the index of the last step at or before the given time, or -1 if there is none. */
  indexAt(atMs: number): number {
    const { kept } = this.steps;
    let [low, high] = [0, kept.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((kept[middle]?.atMs ?? Infinity) <= atMs) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** Returns the index of a node's next or previous step. If `node` is undefined, any node's step matches. */
  nextIndex(index: number, by: 1 | -1, node: string | undefined): number | undefined {
    const { kept } = this.steps;
    for (let next = index + by; next >= 0 && next < kept.length; next += by) {
      if (node === undefined || kept[next]?.node === node) return next;
    }
    return undefined;
  }

  /** Returns a node's flattened state after a step. */
  fieldsAfter(node: string, index: number): StateFields {
    const text = this.#textAfter(node, index);
    return text === undefined ? new Map() : flattenState(text);
  }

  /** Returns a node's state after a step, in its original nested form. */
  stateAfter(node: string, index: number): unknown {
    const text = this.#textAfter(node, index);
    return text === undefined ? undefined : parseStepData(text);
  }

  #textAfter(node: string, index: number): string | undefined {
    const change = this.#changes.get(node)?.findLast((other) => other <= index);
    return change === undefined ? this.steps.before[node] : this.steps.kept[change]?.state;
  }
}

/** Flattens the top two levels of a state into dotted names, such as `averaging.value`. */
function flattenState(text: string): StateFields {
  const fields = new Map<string, string>();
  const add = (value: unknown, name: string, depth: number): void => {
    if (isRecord(value) && depth < 2) {
      for (const [key, inner] of Object.entries(value)) {
        add(inner, name === '' ? key : `${name}.${key}`, depth + 1);
      }
    } else {
      fields.set(name, typeof value === 'string' ? value : JSON.stringify(value));
    }
  };
  add(parseStepData(text), '', 0);
  return fields;
}
