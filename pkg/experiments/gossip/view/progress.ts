/** The state of a gossip run in progress, shared by the plain lines and the terminal picture. */
import { isNodeId, type NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import { isCrowd, nodeCount, nodePlaces } from '../../config/roster.ts';
import type { GossipConfig } from '../schema.ts';
import type { TraceRecord } from '../../../trace/record.ts';
import { deathText, faultText, timed } from '../../view/fault-text.ts';
import { handlerText } from '../../view/handler-text.ts';
import { RunProgress } from '../../view/run-progress.ts';
import { count } from '../../../checkers/wording.ts';

/** How many other nodes consider a node alive, suspect or dead. */
interface NodeProgress {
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
  readonly #buried = new Set<NodeId>();

  constructor(config: GossipConfig) {
    super();
    this.ids = isCrowd(config) ? [] : nodePlaces(config).map(({ id }) => id);
    this.of = nodeCount(config);
  }

  /** The spread of the latest estimates; undefined before the first report. */
  get range(): number | undefined {
    if (this.#values.size === 0) return this.#range;
    const values = [...this.#values.values()];
    return Math.max(...values) - Math.min(...values);
  }

  /** How the other living nodes see a node; undefined without membership. */
  seen(id: NodeId): NodeProgress | undefined {
    if (this.#views.size === 0) return undefined;
    const seen = { alive: 0, suspect: 0, dead: 0 };
    for (const [observer, view] of this.#views) {
      const state = view.get(id);
      if (observer === id || state === undefined || this.dead.has(observer)) continue;
      if (state === 'alive' || state === 'suspect') seen[state] += 1;
      else seen.dead += 1;
    }
    return seen;
  }

  protected override record(record: TraceRecord): void {
    const { kind, node } = record;
    const id = record['id'];
    if (kind === 'publish') this.published += 1;
    if (kind === 'deliver') this.#delivered(word(id));
    if (kind === 'average') this.#averaged(node, record);
    if (kind === 'spread') this.#spread(record);
    if (kind === 'averages') {
      this.cycle = Number(record['cycle']);
      this.#range = Number(record['most']) - Number(record['least']);
    }
    if (kind === 'killed') this.#tell(record, `${count(Number(record['nodes']), 'node')} crashed`);
    if (kind === 'member' && isNodeId(id)) this.#saw(node, id, word(record['state']));
    if (kind === 'crash') {
      this.#tell(
        record,
        `${node} crashed after sending ${count(Number(record['afterSends']), 'message')}`,
      );
    }
    if (kind === 'gone' && record['planned'] !== true) this.#tell(record, deathText(record));
    if (kind === 'back') this.#tell(record, `${word(id)} was restarted`);
    if (kind === 'fault') this.#fault(record);
    const said = handlerText(record);
    if (said !== undefined) this.events.push(said);
  }

  #delivered(id: string): void {
    this.deliveries += 1;
    const heard = (this.#heard.get(id) ?? 0) + 1;
    this.#heard.set(id, heard);
    if (heard === this.of - 1) this.everywhere += 1;
  }

  /** Counts a step of a rumor in a crowd. Step 0 is the origin, which is not a delivery. */
  #spread({ step, heard, lacking }: TraceRecord): void {
    if (step === 0) this.published += 1;
    else this.deliveries += Number(heard);
    if (heard === lacking && heard !== 0) this.everywhere += 1;
  }

  #averaged(node: NodeId, record: TraceRecord): void {
    this.cycle = Math.max(this.cycle, Number(record['cycle']));
    this.#values.set(node, Number(record['value']));
  }

  #saw(observer: NodeId, id: NodeId, state: string): void {
    const view = this.#views.get(observer) ?? new Map<NodeId, string>();
    view.set(id, state);
    this.#views.set(observer, view);
    const seen = this.seen(id);
    if (seen === undefined) return;
    const buried = seen.dead > 0 && seen.alive + seen.suspect === 0;
    if (buried && !this.#buried.has(id)) {
      this.#buried.add(id);
      this.events.push(`all other nodes have declared ${id} dead`);
    } else if (seen.dead === 0 && this.#buried.delete(id)) {
      this.events.push(`no other node considers ${id} dead any more`);
    }
  }

  #fault(record: TraceRecord): void {
    const text = faultText(record, this.dead);
    if (text !== undefined) this.events.push(text);
  }

  #tell(record: TraceRecord, text: string): void {
    this.events.push(timed(record, text));
  }
}

function word(json: Json | undefined): string {
  return typeof json === 'string' ? json : '';
}
