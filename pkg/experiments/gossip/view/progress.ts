/** The state of a gossip run in progress, shared by the plain lines and the terminal picture. */
import { isNodeId, type NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import { nodeIds, isCrowd, nodeCount } from '../../config/nodes.ts';
import type { GossipConfig } from '../schema.ts';
import type { TraceRecord } from '../../../trace/record.ts';
import { deathText, faultText, withTimestamp, handlerText } from '../../view/fault-text.ts';
import { RunProgress } from '../../view/run-progress.ts';
import { count } from '../../../checkers/wording.ts';

/** How many other nodes consider a node alive, suspect or dead. */
interface MemberTally {
  alive: number;
  suspect: number;
  dead: number;
}

export class GossipProgress extends RunProgress {
  /** The number of nodes. */
  readonly of: number;
  readonly ids: readonly NodeId[];
  /** The numbers of rumors started, of deliveries, and of rumors that have reached all nodes. */
  published = 0;
  deliveries = 0;
  everywhere = 0;
  /** The highest cycle of averaging that any node has finished. */
  cycle = 0;
  /** Notable events, one phrase each. */
  readonly events: string[] = [];
  readonly #heard = new Map<string, number>();
  readonly #values = new Map<NodeId, number>();
  /** The spread of the estimates in a crowd, which reports on all nodes at once. */
  #range: number | undefined;
  /** Member states, by observer and then by member. */
  readonly #views = new Map<NodeId, Map<NodeId, string>>();
  /** The nodes that all other nodes consider dead. */
  readonly #declaredDead = new Set<NodeId>();

  constructor(config: GossipConfig) {
    super();
    this.ids = isCrowd(config) ? [] : nodeIds(config);
    this.of = nodeCount(config);
  }

  /** The spread of the latest estimates; undefined before the first report. */
  get range(): number | undefined {
    if (this.#values.size === 0) return this.#range;
    const values = [...this.#values.values()];
    return Math.max(...values) - Math.min(...values);
  }

  /** How the other living nodes see a node; undefined without membership. */
  tallyOf(id: NodeId): MemberTally | undefined {
    if (this.#views.size === 0) return undefined;
    const tally = { alive: 0, suspect: 0, dead: 0 };
    for (const [observer, view] of this.#views) {
      const state = view.get(id);
      if (observer === id || state === undefined || this.dead.has(observer)) continue;
      if (state === 'alive' || state === 'suspect') tally[state] += 1;
      else tally.dead += 1;
    }
    return tally;
  }

  protected override record(record: TraceRecord): void {
    const { kind, node } = record;
    const id = record['id'];
    if (kind === 'publish') this.published += 1;
    if (kind === 'deliver') this.#onDeliver(stringOf(id));
    if (kind === 'average') this.#onAverage(node, record);
    if (kind === 'spread') this.#onCrowdStep(record);
    if (kind === 'averages') {
      this.cycle = Number(record['cycle']);
      this.#range = Number(record['most']) - Number(record['least']);
    }
    if (kind === 'killed')
      this.#addEvent(record, `${count(Number(record['nodes']), 'node')} crashed`);
    if (kind === 'member' && isNodeId(id)) this.#onMember(node, id, stringOf(record['state']));
    if (kind === 'crash') {
      this.#addEvent(
        record,
        `${node} crashed after sending ${count(Number(record['afterSends']), 'message')}`,
      );
    }
    if (kind === 'gone' && record['planned'] !== true) this.#addEvent(record, deathText(record));
    if (kind === 'back') this.#addEvent(record, `${stringOf(id)} was restarted`);
    if (kind === 'fault') this.#onFault(record);
    const text = handlerText(record);
    if (text !== undefined) this.events.push(text);
  }

  #onDeliver(id: string): void {
    this.deliveries += 1;
    const heard = (this.#heard.get(id) ?? 0) + 1;
    this.#heard.set(id, heard);
    if (heard === this.of - 1) this.everywhere += 1;
  }

  /** Counts a step of a rumor in a crowd. Step 0 is the origin, which is not a delivery. */
  #onCrowdStep({ step, heard, lacking }: TraceRecord): void {
    if (step === 0) this.published += 1;
    else this.deliveries += Number(heard);
    if (heard === lacking && heard !== 0) this.everywhere += 1;
  }

  #onAverage(node: NodeId, record: TraceRecord): void {
    this.cycle = Math.max(this.cycle, Number(record['cycle']));
    this.#values.set(node, Number(record['value']));
  }

  #onMember(observer: NodeId, id: NodeId, state: string): void {
    const view = this.#views.get(observer) ?? new Map<NodeId, string>();
    view.set(id, state);
    this.#views.set(observer, view);
    const tally = this.tallyOf(id);
    if (tally === undefined) return;
    const isDeclaredDead = tally.dead > 0 && tally.alive + tally.suspect === 0;
    if (isDeclaredDead && !this.#declaredDead.has(id)) {
      this.#declaredDead.add(id);
      this.events.push(`all other nodes have declared ${id} dead`);
    } else if (tally.dead === 0 && this.#declaredDead.delete(id)) {
      this.events.push(`no other node considers ${id} dead any more`);
    }
  }

  #onFault(record: TraceRecord): void {
    const text = faultText(record, this.dead);
    if (text !== undefined) this.events.push(text);
  }

  #addEvent(record: TraceRecord, text: string): void {
    this.events.push(withTimestamp(record, text));
  }
}

function stringOf(json: Json | undefined): string {
  return typeof json === 'string' ? json : '';
}
