/** Lists the algorithms, topologies, and other choices for an experiment file, with one line of help for each. */
import { ALGORITHMS } from '../algorithms/agreement/models/registry.ts';
import { NEIGHBOUR_RULES } from '../algorithms/agreement/neighbour-rules.ts';
import { isAverage } from '../algorithms/agreement/plan.ts';
import { AVERAGING_RULES } from '../algorithms/agreement/rules.ts';
import { ADVERSARIES } from '../faults/adversaries/registry.ts';
import { TOPOLOGIES } from '../algorithms/topology/spec.ts';
import { KIND_LIST } from '../kinds/kind-lookup.ts';

export interface CatalogueEntry {
  readonly name: string;
  /** The entry's category within its list. Empty if the list has no categories. */
  readonly kind: string;
  readonly doc: string;
}

/** The lists by topic, in display order. */
export const CATALOGUE = {
  experiments: KIND_LIST.map(([name, { doc }]) => ({ name, kind: '', doc })),
  algorithms: Object.values(ALGORITHMS).map(({ model, timing, doc }) => ({
    name: model,
    kind: timing,
    doc,
  })),
  rules: [
    ...[...Object.values(AVERAGING_RULES), ...Object.values(NEIGHBOUR_RULES)].map(
      ({ name, summary }) => ({
        name,
        kind: isAverage(name) ? 'complete graph' : 'sync-graph',
        doc: summary,
      }),
    ),
    {
      name: '{file: ...}',
      kind: 'any graph',
      doc: 'a custom rule written in JavaScript or TypeScript',
    },
  ],
  adversaries: ADVERSARIES.map(([name, { kind, doc }]) => ({ name, kind, doc })),
  topologies: Object.entries(TOPOLOGIES).map(([name, doc]) => ({ name, kind: '', doc })),
  checkers: KIND_LIST.flatMap(([kind, { checks }]) =>
    checks.map(({ name, doc }) => ({ name, kind, doc })),
  ),
} as const satisfies Readonly<Record<string, readonly CatalogueEntry[]>>;

export type CatalogueName = keyof typeof CATALOGUE;

// oxlint-disable-next-line typescript/no-unsafe-type-assertion -- CATALOGUE has no other keys
export const CATALOGUE_NAMES = Object.keys(CATALOGUE) as readonly CatalogueName[];
