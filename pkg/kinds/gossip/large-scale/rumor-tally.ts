/** Tracks which nodes know a rumor in large-scale simulations, where the trace contains only counts. */
import { isSampledStep } from '../../../core/step-sampling.ts';
import { RumorFrontier } from '../../../algorithms/gossip/frontier.ts';
import type { Expectation } from '../../../algorithms/gossip/theory/growth-on-graph.ts';
import type { RumorGraph } from '../../../algorithms/gossip/rumor-graph.ts';
import type { LargeScaleFact } from '../../../algorithms/gossip/facts.ts';

/** The states of a node with respect to the rumor. */
const [LACKS, FRESH, SPREADS, STOPPED] = [0, 1, 2, 3];

/** How many steps to record each time the step count doubles. We sample because a rumor can take 200,000 steps. */
const STEPS_PER_DOUBLING = 512;

const EMPTY_SUM = { telling: 0, heard: 0, expected: 0, variance: 0 };

interface Options {
  readonly graph: RumorGraph | undefined;
  readonly beganAt: number | undefined;
  /** Whether to record only a sample of the steps, because there may be too many to record them all. */
  readonly isSampled: boolean;
  /** False for a custom mode, in which a node can still respond to requests after it has stopped. */
  readonly isStopFinal: boolean;
}

export class RumorTally {
  readonly id: string;
  /** The number of live nodes that haven't stopped spreading the rumor. */
  spreading = 1;
  /** The number of nodes whose copies `IdleSenders` counts. */
  idleSenders = 0;
  #copies = 0;
  readonly #cost = { copiesUntilLast: 0, atLimit: false, lastStopAt: 0 };
  readonly #graph: RumorGraph | undefined;
  /** Indexed by node. */
  readonly #states: Uint8Array;
  /** The number of live nodes that know the rumor, excluding those that received it in this step. */
  #knowing = 0;
  #heard: number[];
  #step = 0;
  /** The number of nodes that received the rumor in the previous step. */
  #heardBefore = 0;
  /** The number of duplicate deliveries. */
  #duplicates = 0;
  /** In pull modes, the nodes that knew the rumor before this step. Otherwise, the nodes that sent it in this step. */
  #senders: number[] = [];
  readonly #front: RumorFrontier | undefined;
  /** See `RoundState.surrounded`. */
  #surrounded: Uint8Array | undefined;
  #living: number;
  /** Running totals for the steps that haven't been recorded yet. */
  #sum = EMPTY_SUM;
  /** The last step in which a node received the rumor. */
  #lastStep = 0;
  /** When the rumor started. Only set if messages have delays. */
  readonly #beganAt: number | undefined;
  readonly #isSampled: boolean;
  readonly #last = { lastMs: 0, hopsMax: 0 };

  /** @param origin The index of the node that publishes the rumor. */
  constructor(
    id: string,
    origin: number,
    nodes: number,
    { graph, beganAt, isSampled, isStopFinal }: Options,
  ) {
    this.#beganAt = beganAt;
    this.#isSampled = isSampled;
    this.id = id;
    this.#graph = graph;
    this.#states = new Uint8Array(nodes);
    this.#states[origin] = FRESH;
    this.#heard = [origin];
    this.#living = nodes;
    if (graph === undefined) return;
    const { audienceOf, isDead } = graph;
    this.#front = new RumorFrontier({
      audienceOf,
      isSpreading: (node) => (!isStopFinal || this.#states[node] !== STOPPED) && !isDead(node),
      isUninformed: (node) => this.#lacks(node) && !isDead(node),
      hasUninformed: () => this.knowing < this.#living,
    });
  }

  /** The number of live nodes that know the rumor. */
  get knowing(): number {
    return this.#knowing + this.#heard.length;
  }

  /** Whether the rumor can no longer reach any new nodes. Only used on a graph. */
  get isOver(): boolean {
    return this.#front?.isOver === true;
  }

  knows(node: number): boolean {
    return !this.#lacks(node);
  }

  hasStopped(node: number): boolean {
    return this.#states[node] === STOPPED;
  }

  sentBy(node: number): void {
    this.#copies += 1;
    if (this.#graph?.pulls === false && this.#senders.at(-1) !== node) this.#senders.push(node);
  }

  delivered(node: number, now: number, hops: number): void {
    if (!this.#lacks(node)) {
      this.#duplicates += 1;
      return;
    }
    this.#states[node] = FRESH;
    this.spreading += 1;
    this.#heard.push(node);
    this.#last.lastMs = now - (this.#beganAt ?? 0);
    this.#last.hopsMax = Math.max(this.#last.hopsMax, hops);
  }

  stopped(node: number, now: number, atLimit: boolean): void {
    this.#stop(node);
    this.#cost.atLimit ||= atLimit;
    this.#cost.lastStopAt = now;
  }

  #stop(node: number): void {
    if (this.#states[node] !== STOPPED) this.spreading -= 1;
    this.#states[node] = STOPPED;
  }

  /** Records that a node crashed between two steps. */
  died(node: number): void {
    if (this.#lacks(node)) return;
    this.#knowing -= 1;
    this.#stop(node);
  }

  /**
   * Ends a step.
   * @param living The number of live nodes.
   * @param once Whether nodes only send the rumor in the step after they receive it.
   * @returns undefined if the step will be recorded together with later ones.
   */
  endStep(living: number, once: boolean): LargeScaleFact | undefined {
    const heard = this.#heard.length;
    const expected = this.#expected(living - this.#knowing);
    const telling = once ? this.#heardBefore : this.#knowing;
    const sum = this.#sum;
    this.#sum = {
      telling,
      heard: sum.heard + heard,
      expected: sum.expected + (expected?.expected ?? 0),
      variance: sum.variance + (expected?.variance ?? 0),
    };
    for (const node of this.#heard) if (this.#states[node] === FRESH) this.#states[node] = SPREADS;
    if (this.#graph?.pulls === true) for (const node of this.#heard) this.#senders.push(node);
    else this.#senders = [];
    this.#front?.add(this.#heard);
    this.#living = living;
    this.#copies += this.idleSenders;
    if (heard > 0) [this.#lastStep, this.#cost.copiesUntilLast] = [this.#step, this.#copies];
    this.#knowing += heard;
    this.#heardBefore = heard;
    this.#heard = [];
    const isDue = !this.#isSampled || isSampledStep(this.#step, STEPS_PER_DOUBLING);
    const fact = isDue ? this.#takeSummary(living, this.#step) : undefined;
    this.#step += 1;
    return fact;
  }

  /** Returns the records that describe the rumor's final state. */
  end(living: number): readonly LargeScaleFact[] {
    const { id, knowing } = this;
    const counts = { missed: living - knowing, twice: this.#duplicates };
    const last = this.#beganAt !== undefined && this.#last;
    const known = {
      kind: 'known',
      id,
      ...counts,
      telling: this.spreading,
      ...last,
      ...this.#cost,
    } as const;
    if (!this.#isSampled) return [known];
    const rest = isSampledStep(this.#step - 1, STEPS_PER_DOUBLING)
      ? []
      : [this.#takeSummary(living, this.#step - 1)];
    if (this.#graph === undefined) return [...rest, known];
    const { isDead } = this.#graph;
    const informed = [...this.#states.keys()].filter((node) => this.knows(node) && !isDead(node));
    const cutOff = this.#graph.countUnreachable(informed, living);
    return [...rest, { ...known, cutOff, lastStep: this.#lastStep }];
  }

  /** Returns a record that summarizes all steps since the previous record, and resets the totals. */
  #takeSummary(living: number, step: number): LargeScaleFact {
    const { telling, heard, expected, variance } = this.#sum;
    this.#sum = EMPTY_SUM;
    const lacking = living - this.#knowing + heard;
    const fact = { kind: 'spread', id: this.id, step, telling, lacking, heard } as const;
    return this.#graph?.growth === undefined ? fact : { ...fact, expected, variance };
  }

  #lacks(node: number): boolean {
    return this.#states[node] === LACKS;
  }

  #expected(lacking: number): Expectation | undefined {
    // In step 0, the origin publishes the rumor, so there's nothing to predict.
    if (this.#graph?.growth === undefined || this.#step === 0) return undefined;
    const { growth, isDead, isCut } = this.#graph;
    const tellers = this.#graph.pulls
      ? this.#senders.filter((node) => !isDead(node))
      : this.#senders;
    const lacks = (node: number): boolean => {
      const state = this.#states[node];
      return (state === LACKS || state === FRESH) && !isDead(node);
    };
    const surrounded = (this.#surrounded ??= new Uint8Array(this.#states.length));
    return growth.expectationOf({ telling: tellers, lacking, lacks, isCut, surrounded });
  }
}
