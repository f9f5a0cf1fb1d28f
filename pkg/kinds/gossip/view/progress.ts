/** Tracks the state of a gossip run in progress, for both the plain output and the live terminal display. */
import { type NodeId, MASTER } from '../../../core/ids.ts';
import { nodeIds, nodeCount } from '../../../experiment/schema/nodes.ts';
import { isLargeScale } from '../../../experiment/schema/large-scale.ts';
import type { GossipConfig } from '../schema.ts';
import type { TraceRecord } from '../../../trace/record.ts';
import {
  crashRecordText,
  faultText,
  withTimestamp,
  handlerText,
} from '../../../experiment/view/fault-text.ts';
import { RunProgress } from '../../../experiment/view/run-progress.ts';
import { count } from '../../../core/wording.ts';
import {
  LARGE_SCALE_FACTS,
  type LargeScaleFact,
  GOSSIP_FACTS,
  type GossipFact,
} from '../../../algorithms/gossip/facts.ts';
import { MASTER_FACTS } from '../../../trace/facts.ts';
import { MEMBERSHIP_FACTS } from '../../../algorithms/membership/facts.ts';
import { getOrInsert } from '../../../core/maps.ts';

/** How many other nodes consider a node alive, suspect, or dead. */
interface MemberTally {
  alive: number;
  suspect: number;
  dead: number;
}

export class GossipProgress extends RunProgress {
  /** The number of nodes. */
  readonly of: number;
  readonly ids: readonly NodeId[];
  /** The number of rumors that have started. */
  published = 0;
  deliveries = 0;
  /** The number of rumors that have reached all nodes. */
  everywhere = 0;
  /** The last averaging cycle that every live node has finished. */
  cycle = 0;
  /** The spread of the estimates at the end of `cycle`. Undefined until every live node has reported. */
  range: number | undefined;
  /** Short descriptions of notable events, such as crashes and restarts. */
  readonly events: string[] = [];
  readonly #heard = new Map<string, number>();
  /** The estimates for the cycles that some nodes haven't finished yet, by cycle and then by node. */
  readonly #estimates = new Map<number, Map<NodeId, number>>();
  /** Member states, by observer and then by member. */
  readonly #views = new Map<NodeId, Map<NodeId, string>>();
  /** The nodes that all other nodes consider dead. */
  readonly #declaredDead = new Set<NodeId>();

  constructor(config: GossipConfig) {
    super();
    this.ids = isLargeScale(config) ? [] : nodeIds(config);
    this.of = nodeCount(config);
  }

  /** How the other live nodes see this node. Undefined if membership is disabled. */
  tallyOf(id: NodeId): MemberTally | undefined {
    if (this.#views.size === 0) return undefined;
    const tally = { alive: 0, suspect: 0, dead: 0 };
    for (const [observer, view] of this.#views) {
      const state = view.get(id);
      if (observer === id || state === undefined || this.timeline.isDead(observer)) continue;
      if (state === 'alive' || state === 'suspect') tally[state] += 1;
      else tally.dead += 1;
    }
    return tally;
  }

  protected override record(record: TraceRecord): void {
    const { node } = record;
    const fact =
      node === MASTER
        ? (LARGE_SCALE_FACTS.read(record) ?? MASTER_FACTS.read(record))
        : (GOSSIP_FACTS.read(record) ?? MEMBERSHIP_FACTS.read(record));
    if (fact?.kind === 'publish') this.published += 1;
    if (fact?.kind === 'deliver') this.#onDeliver(fact.id);
    if (fact?.kind === 'average') this.#onAverage(node, fact);
    if (fact?.kind === 'spread') this.#onLargeScaleStep(fact);
    if (fact?.kind === 'averages') {
      this.cycle = fact.cycle;
      this.range = fact.most - fact.least;
    }
    if (fact?.kind === 'killed') this.#addEvent(record, `${count(fact.nodes, 'node')} crashed`);
    if (fact?.kind === 'member') this.#onMember(node, fact.id, fact.state);
    if (fact?.kind === 'back') this.#addEvent(record, `${fact.id} was restarted`);
    const death = crashRecordText(record);
    if (death !== undefined) this.#addEvent(record, death);
    const text = faultText(record, this.timeline) ?? handlerText(record);
    if (text !== undefined) this.events.push(text);
  }

  #onDeliver(id: string): void {
    this.deliveries += 1;
    const heard = (this.#heard.get(id) ?? 0) + 1;
    this.#heard.set(id, heard);
    if (heard === this.of - 1) this.everywhere += 1;
  }

  /** Records one step of a rumor in a large-scale simulation. Step 0 starts the rumor, so it isn't a delivery. */
  #onLargeScaleStep({ step, heard, lacking }: LargeScaleFact<'spread'>): void {
    if (step === 0) this.published += 1;
    else this.deliveries += heard;
    if (heard === lacking && heard !== 0) this.everywhere += 1;
  }

  #onAverage(node: NodeId, { cycle, value }: GossipFact<'average'>): void {
    if (cycle < this.cycle) return;
    const estimates = getOrInsert(this.#estimates, cycle, () => new Map()).set(node, value);
    if (!this.ids.every((id) => estimates.has(id) || this.timeline.isDead(id))) return;
    this.cycle = cycle;
    this.range = Math.max(...estimates.values()) - Math.min(...estimates.values());
    for (const each of this.#estimates.keys()) if (each <= cycle) this.#estimates.delete(each);
  }

  #onMember(observer: NodeId, id: NodeId, state: string): void {
    getOrInsert(this.#views, observer, () => new Map()).set(id, state);
    const tally = this.tallyOf(id);
    if (tally === undefined) return;
    const isDeclaredDead = tally.dead > 0 && tally.alive + tally.suspect === 0;
    if (isDeclaredDead && !this.#declaredDead.has(id)) {
      this.#declaredDead.add(id);
      this.events.push(`All other nodes have declared ${id} dead`);
    } else if (tally.dead === 0 && this.#declaredDead.delete(id)) {
      this.events.push(`${id} is no longer considered dead by any node`);
    }
  }

  #addEvent(record: TraceRecord, text: string): void {
    this.events.push(withTimestamp(record, text));
  }
}
