/**
 * Finds the shortest cycle of each forbidden type in each component of a dependency graph. Source: K. Kingsbury and
 * P. Alvaro, "Elle" (2020), section 6. The cycle types are defined as in `elle.txn`.
 */
import {
  CYCLE_TYPES,
  impliedBy,
  type CycleType,
  type CycleAnomaly,
  type AnomalyFamily,
} from './anomalies.ts';
import { cyclicComponents } from '../../../../core/components.ts';
import type { DependencyGraph, EdgeReason, Relation } from './dependency-graph.ts';
import { itemAt } from '../../../../core/item-at.ts';

/** One edge of a cycle. */
interface CycleStep {
  readonly from: number;
  readonly to: number;
  readonly reason: EdgeReason;
}

export interface FoundCycle {
  readonly type: CycleAnomaly;
  /** Each step starts where the previous one ended, and the last step leads back to the start. */
  readonly steps: readonly CycleStep[];
}

interface CycleSearch {
  readonly cycles: readonly FoundCycle[];
  /** The cycle types for which the search reached `EDGES_MAX` edges without finding a cycle. */
  readonly gaveUp: readonly CycleAnomaly[];
}

/** The maximum number of edges to follow when searching one component for one cycle type. */
const EDGES_MAX = 3_000_000;

interface CycleSpec {
  readonly name: CycleAnomaly;
  readonly base: CycleType;
  readonly order: 'process' | 'realtime' | undefined;
  readonly relations: ReadonlySet<Relation>;
  /** An edge type that appears in every such cycle. The search starts from an edge of this type, called the anchor. */
  readonly anchor: Relation;
}

const ANCHORS: Readonly<Record<CycleType, Relation>> = {
  G0: 'ww',
  G1c: 'wr',
  'G-single': 'rw',
  'G-nonadjacent': 'rw',
  'G2-item': 'rw',
};

/** All cycle types, ordered so that each one comes before the types it implies. */
const CYCLE_SPECS: readonly CycleSpec[] = [
  undefined,
  'process' as const,
  'realtime' as const,
].flatMap((order) => CYCLE_TYPES.map((base) => specOf(base, order)));

function specOf(base: CycleType, order: 'process' | 'realtime' | undefined): CycleSpec {
  const data: readonly Relation[] =
    base === 'G0' ? ['ww'] : base === 'G1c' ? ['ww', 'wr'] : ['ww', 'wr', 'rw'];
  const relations = new Set<Relation>(order === undefined ? data : [...data, order]);
  const name: CycleAnomaly = order === undefined ? base : `${base}-${order}`;
  return { name, base, order, relations, anchor: ANCHORS[base] };
}

/** @param isWanted Selects the cycle types to search for. */
export function findCycles(
  graph: DependencyGraph,
  isWanted: (type: CycleAnomaly) => boolean,
): CycleSearch {
  const specs = CYCLE_SPECS.filter(({ name }) => isWanted(name));
  const cycles: FoundCycle[] = [];
  const gaveUp = new Set<CycleAnomaly>();
  for (const component of cyclicComponents(graph.size, (node) => graph.edgesFrom(node).keys())) {
    const implied = new Set<AnomalyFamily>();
    for (const spec of specs) {
      if (implied.has(spec.name)) continue;
      const found = shortestCycle(graph, component, spec);
      if (found === 'gave-up') gaveUp.add(spec.name);
      if (found === undefined || found === 'gave-up') continue;
      cycles.push({ type: spec.name, steps: found });
      for (const family of impliedBy(spec.name)) implied.add(family);
    }
  }
  return { cycles, gaveUp: [...gaveUp] };
}

/** A search state: a node, plus a summary of the path that led to it. */
interface SearchState {
  readonly node: number;
  /** The number of anti-dependencies (`rw` edges) on the path, including the anchor. Capped at 2. */
  readonly rw: number;
  readonly lastRw: boolean;
  /** Whether the path has a `process` or `realtime` edge. */
  readonly ordered: boolean;
  readonly step: CycleStep;
  readonly previous: SearchState | undefined;
}

function shortestCycle(
  graph: DependencyGraph,
  component: readonly number[],
  spec: CycleSpec,
): readonly CycleStep[] | 'gave-up' | undefined {
  const componentOf = subcomponents(graph, component, spec);
  let best: readonly CycleStep[] | undefined;
  let edges = EDGES_MAX;
  for (const node of componentOf.keys()) {
    for (const anchor of stepsFrom(graph, node, spec, componentOf)) {
      if (anchor.reason.relation !== spec.anchor) continue;
      const lengthMax = best?.length ?? Infinity;
      const search = cycleThrough(graph, anchor, { spec, componentOf, lengthMax, edges });
      edges -= search.edges;
      if (search.cycle !== undefined) best = search.cycle;
      if (best?.length === 2) return best;
      if (edges <= 0) return best ?? 'gave-up';
    }
  }
  return best;
}

/** Maps each node to its component number, using only the spec's relations. Nodes not on a cycle are omitted. */
function subcomponents(
  graph: DependencyGraph,
  component: readonly number[],
  { relations }: CycleSpec,
): ReadonlyMap<number, number> {
  const position = new Map(component.map((node, i) => [node, i] as const));
  const found = cyclicComponents(component.length, (i) =>
    [...graph.edgesFrom(itemAt(component, i))].flatMap(([to, reasons]) => {
      const at = position.get(to);
      return at !== undefined && [...reasons.keys()].some((r) => relations.has(r)) ? [at] : [];
    }),
  );
  return new Map(
    found.flatMap((members, number) => members.map((i) => [itemAt(component, i), number] as const)),
  );
}

function* stepsFrom(
  graph: DependencyGraph,
  from: number,
  { relations }: CycleSpec,
  componentOf: ReadonlyMap<number, number>,
): Generator<CycleStep> {
  for (const [to, reasons] of graph.edgesFrom(from)) {
    if (componentOf.get(to) !== componentOf.get(from)) continue;
    for (const reason of reasons.values()) {
      if (relations.has(reason.relation)) yield { from, to, reason };
    }
  }
}

/** Searches breadth first for a path from the anchor edge's target back to its source. */
function cycleThrough(
  graph: DependencyGraph,
  anchor: CycleStep,
  options: {
    readonly spec: CycleSpec;
    readonly componentOf: ReadonlyMap<number, number>;
    /** Only look for cycles shorter than this. */
    readonly lengthMax: number;
    readonly edges: number;
  },
): { readonly cycle: readonly CycleStep[] | undefined; readonly edges: number } {
  const { spec, componentOf, lengthMax } = options;
  const first = stateAfter(undefined, anchor);
  const seen = new Set([stateKeyOf(first)]);
  let layer: readonly SearchState[] = [first];
  let edges = 0;
  for (let length = 2; length < lengthMax && layer.length > 0; length += 1) {
    const next: SearchState[] = [];
    for (const state of layer) {
      for (const step of stepsFrom(graph, state.node, spec, componentOf)) {
        edges += 1;
        if (edges > options.edges) return { cycle: undefined, edges };
        const reached = stateAfter(state, step);
        if (isDeadEnd(spec, reached)) continue;
        if (reached.node === anchor.from) {
          const steps = stepsTo(reached);
          if (isComplete(spec, reached) && isSimple(steps)) return { cycle: steps, edges };
        } else if (!seen.has(stateKeyOf(reached))) {
          seen.add(stateKeyOf(reached));
          next.push(reached);
        }
      }
    }
    layer = next;
  }
  return { cycle: undefined, edges };
}

function stateAfter(previous: SearchState | undefined, step: CycleStep): SearchState {
  const { relation } = step.reason;
  const lastRw = relation === 'rw';
  return {
    node: step.to,
    rw: Math.min(2, (previous?.rw ?? 0) + (lastRw ? 1 : 0)),
    lastRw,
    ordered: previous?.ordered === true || relation === 'process' || relation === 'realtime',
    step,
    previous,
  };
}

function stateKeyOf({ node, rw, lastRw, ordered }: SearchState): string {
  return `${node} ${rw} ${lastRw} ${ordered}`;
}

/** Returns true if the path can't be extended into a cycle of this type. */
function isDeadEnd({ base }: CycleSpec, { rw, lastRw, previous }: SearchState): boolean {
  if (base === 'G-single') return rw > 1;
  return base === 'G-nonadjacent' && lastRw && previous?.lastRw === true;
}

/** Whether a closed path is a cycle of this type. */
function isComplete({ base, order }: CycleSpec, { rw, lastRw, ordered }: SearchState): boolean {
  if (order !== undefined && !ordered) return false;
  // This cycle type forbids adjacent `rw` edges. The anchor is an `rw` edge, so the closing edge can't be one.
  if (base === 'G-nonadjacent') return rw > 1 && !lastRw;
  return base !== 'G2-item' || rw > 1;
}

/** Whether the path visits each node only once. Any other path is made of smaller cycles, possibly of other types. */
function isSimple(steps: readonly CycleStep[]): boolean {
  return new Set(steps.map(({ from }) => from)).size === steps.length;
}

function stepsTo(state: SearchState): readonly CycleStep[] {
  const steps: CycleStep[] = [];
  for (let at: SearchState | undefined = state; at !== undefined; at = at.previous)
    steps.push(at.step);
  return steps.toReversed();
}
