/**
 * A few numbers for each peer that a node has dealt with, in one flat array. A gossip node talks to only a few of its
 * peers, so this is a hash table. It grows until every peer has a row of its own, which suits a node that talks to all.
 */
import { zeros } from './node-cursor.ts';

/** A row holds the peer's index plus 1, or 0 if it's free, and then three numbers. */
export const ROW = 4;

const FIRST_ROWS = 32;

/** A table of up to this many rows is too small to be worth growing in steps. */
const SMALL_ROWS = 128;

/** Returns the start of a peer's row, or of the free row that it would take. */
export function rowOf(cells: readonly number[], peer: number): number {
  const mask = cells.length - 1;
  let at = (ROW * peer) & mask;
  // Growing steps get past the long stretch of rows that a broadcast fills, and still reach every row.
  for (let step = ROW; cells[at] !== peer + 1 && cells[at] !== 0; step += ROW)
    at = (at + step) & mask;
  return at;
}

export class PeerRows {
  /** `open` can replace this array. */
  cells = zeros(ROW, 'floats');
  #size = 0;

  /**
   * Returns the start of a peer's row, and adds the row if it's new.
   * @param peers How many peers there are.
   */
  open(peer: number, peers: number): number {
    const at = rowOf(this.cells, peer);
    if (this.cells[at] !== 0) return at;
    // If there are more rows than peers, none collide, and one stays free to end a search.
    const rows = this.cells.length / ROW;
    if (rows <= peers && this.#size + 1 > 0.75 * rows) return this.#grown(peers).open(peer, peers);
    this.#size += 1;
    this.cells[at] = peer + 1;
    return at;
  }

  #grown(peers: number): this {
    const old = this.cells;
    const most = 2 ** (32 - Math.clz32(peers));
    const rows = most <= SMALL_ROWS ? most : Math.max(FIRST_ROWS, (4 * old.length) / ROW);
    const length = ROW * Math.min(rows, most);
    const cells = (this.cells = zeros(length, 'floats'));
    for (let from = 0; from < old.length; from += ROW) {
      if (old[from] === 0) continue;
      const to = rowOf(cells, (old[from] ?? 0) - 1);
      for (let i = 0; i < ROW; i++) cells[to + i] = old[from + i] ?? 0;
    }
    return this;
  }
}
