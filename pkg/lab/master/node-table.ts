/** What the master knows about each node: its address, its phase in the run, and whether it is alive. */
import type { NodeId } from '../../core/ids.ts';
import type { NodeAddress } from '../control/messages.ts';

interface Entry {
  address: NodeAddress | undefined;
  connected: boolean;
  gone: boolean;
  /** A process has been started in place of a dead one, and has not resumed the experiment yet. */
  reviving: boolean;
  /** How many processes of this node have been replaced: reports about an older one are ignored. */
  incarnation: number;
  /** Its process has ended, if the lab has launched it. */
  exited: boolean;
  /** The node died, and the plan did not call for that. */
  diedUnplanned: boolean;
  /** How many of its records have arrived, and how many of those are also in its stable storage. */
  records: number;
  memorable: number;
  /** Set once it has reported its message counts: the nodes from which it got no `fin`. */
  missing: readonly NodeId[] | undefined;
}

export class NodeTable {
  readonly #entries: ReadonlyMap<NodeId, Entry>;

  constructor(ids: readonly NodeId[]) {
    this.#entries = new Map(
      ids.map((id) => [
        id,
        {
          address: undefined,
          connected: false,
          gone: false,
          reviving: false,
          incarnation: 0,
          exited: false,
          diedUnplanned: false,
          records: 0,
          memorable: 0,
          missing: undefined,
        },
      ]),
    );
  }

  /** The entry of a node of the experiment; undefined for unknown ids. */
  get(id: NodeId): Entry | undefined {
    return this.#entries.get(id);
  }

  /** Resets the entry for a process that is started in place of a dead one. */
  renew(id: NodeId): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    entry.address = undefined;
    entry.connected = false;
    entry.gone = false;
    entry.exited = false;
    entry.reviving = true;
    entry.incarnation += 1;
  }

  /** Ids of the nodes for which `test` holds, in plan order. */
  where(test: (entry: Readonly<Entry>) => boolean): NodeId[] {
    return [...this.#entries].filter(([, entry]) => test(entry)).map(([id]) => id);
  }

  /** The addresses of the live nodes. */
  liveAddresses(): NodeAddress[] {
    return [...this.#entries.values()].flatMap(({ address, gone }) =>
      address === undefined || gone ? [] : address,
    );
  }
}
