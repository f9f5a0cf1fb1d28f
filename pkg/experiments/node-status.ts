/** The progress that a node reports through the service call `status.get`. */
import type { Json } from '../core/json.ts';
import type { Fact } from '../core/process.ts';

/** The progress that a node reports through the service call `status.get`. */
export interface NodeStatus {
  observe(fact: Fact): void;
  /** The current values, by the name that a caller passes to `status.get`. */
  readonly fields: Readonly<Record<string, () => Json>>;
}

/** Reports `delivered`: how many rumors or values the node has delivered. */
export function deliveryStatus(): NodeStatus {
  let delivered = 0;
  return {
    observe: ({ kind }) => {
      if (kind === 'deliver') delivered += 1;
    },
    fields: { delivered: () => delivered },
  };
}

/**
 * Reports `round` and `value` of the node's latest `round` fact; both are null before the first.
 * @param extraFields Further fields that are read from that fact.
 */
export function roundStatus(
  extraFields: Readonly<Record<string, (last: Fact | undefined) => Json>> = {},
): NodeStatus {
  let last: Fact | undefined;
  const others = Object.entries(extraFields).map(([name, read]) => [name, () => read(last)]);
  return {
    observe: (fact) => {
      if (fact.kind === 'round') last = fact;
    },
    fields: {
      round: () => last?.['round'] ?? null,
      value: () => last?.['value'] ?? null,
      ...Object.fromEntries(others),
    },
  };
}
