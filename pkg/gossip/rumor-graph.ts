/** The graph as a rumor meets it, with dead nodes and cut edges: which nodes it can reach, and what theory expects. */
import { inNeighbours, type Graph } from '../topology/graph.ts';
import { reachableFrom } from '../topology/reach.ts';
import type { EdgeCuts } from './edge-cuts.ts';
import { fanOutOf } from './fan-out.ts';
import { graphOf } from './neighbours.ts';
import { type RumorsPlan, ROUNDS_MAX } from './plan.ts';
import { GraphGrowth } from './theory/hearers.ts';

export interface RumorGraphOptions {
  readonly plan: RumorsPlan;
  readonly nodes: number;
  readonly loss: number;
  readonly isDead: (node: number) => boolean;
  readonly cuts: EdgeCuts;
}

export class RumorGraph {
  /** Undefined: theory does not say who tells the rumor. */
  readonly hearers: GraphGrowth | undefined;
  /** Nodes ask for the rumor, and those that know it answer. */
  readonly pulls: boolean;
  readonly isDead: (node: number) => boolean;
  readonly #cuts: EdgeCuts;
  /** Undefined: all speak to all. */
  readonly #graph: Graph | undefined;
  readonly #pushes: boolean;
  readonly #pullers: Graph;

  constructor({ plan, nodes, loss, isDead, cuts }: RumorGraphOptions) {
    const { mode, stop, topology } = plan;
    const graph = graphOf(topology, nodes);
    this.pulls = mode === 'pull' || mode === 'push-pull';
    this.isDead = isDead;
    this.#cuts = cuts;
    this.#graph = graph;
    this.#pushes = mode !== 'pull';
    this.#pullers = this.pulls ? inNeighbours(graph ?? []) : [];
    // A node does not report when it stops asking, or that it would not have answered.
    const mayLoseInterest = stop.kind !== 'never' || plan.roundsMax < ROUNDS_MAX;
    if ((this.pulls && mayLoseInterest) || (graph === undefined && cuts.hasCuts)) return;
    if (typeof mode !== 'string' || mode === 'reliable') return;
    const fanOut = mode === 'spec' ? fanOutOf(plan.fanOut, nodes) : 1;
    this.hearers = new GraphGrowth({ graph, nodes, mode, fanOut, loss });
  }

  readonly isCut = (from: number, to: number): boolean => this.#cuts.isCut(from, to);

  /** The nodes that a node could still tell the rumor, or that could ask it; undefined: all. */
  readonly audienceOf = (node: number): readonly number[] | undefined => {
    if (this.#graph === undefined) return undefined;
    const pushTargets = this.#pushes ? (this.#graph[node] ?? []) : [];
    const pullers = (this.#pullers[node] ?? []).filter(
      (other) => !this.#cuts.isCutForGood(other, node),
    );
    return [...pushTargets, ...pullers].filter((other) => !this.#cuts.isCutForGood(node, other));
  };

  /** To how many of the living nodes no path leads from those that know a rumor. */
  cutOff(informed: readonly number[], living: number): number {
    const sources = informed.filter((node) => !this.isDead(node));
    if (sources.length === 0) return living;
    if (this.#graph === undefined || sources.length === living) return 0;
    const open = this.#graph.map((_, node) => this.audienceOf(node) ?? []);
    const reached = reachableFrom(open, sources, (_, to) => !this.isDead(to));
    return living - reached.reduce((sum, one) => sum + one, 0);
  }
}
