/** These tests use fake sockets that only record the order of writes. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { Link } from '../../../pkg/net/link.ts';
import { LinkTable } from '../../../pkg/net/link-table.ts';
import { DEFAULT_LIMITS } from '../../../pkg/net/limits.ts';

const PEERS = [nodeId('n1'), nodeId('n2'), nodeId('n3')];

/** Enough data to overflow a link's first chunk and fill several chunks. */
const WORDS = Array.from({ length: 20 }, () => 'x'.repeat(1000));

/**
 * Creates a link table with a link to each peer, and a log of the peers that were written to.
 * @param takes The return value of each socket write: whether the socket can accept more data.
 */
function board(takes = true): { readonly board: LinkTable; readonly written: string[] } {
  const made = new LinkTable(DEFAULT_LIMITS, { failed() {}, stallChanged() {} });
  const written: string[] = [];
  for (const peer of PEERS) {
    const link = new Link(peer, made);
    made.links.set(peer, link);
    const write = (): boolean => written.push(peer) > 0 && takes;
    link.attach({ write, close: () => undefined }, 0);
  }
  made.flush();
  return { board: made, written };
}

describe('LinkTable', () => {
  it('flushes links in the order they were first used', () => {
    const { board: made, written } = board();
    for (const peer of ['n2', 'n3', 'n2']) made.linkTo(nodeId(peer))?.send(0, 0, 'word');
    made.flush();
    expect(written).to.deep.equal(['n2', 'n3']);
  });

  it('flushes the priority peer before the others', () => {
    const { board: made, written } = board();
    made.priorityPeer = nodeId('n3');
    for (const peer of ['n2', 'n3', 'n1']) made.linkTo(nodeId(peer))?.send(0, 0, 'word');
    made.flush();
    expect(written).to.deep.equal(['n3', 'n2', 'n1']);
  });

  it('writes full chunks immediately and the remainder at the next flush', () => {
    const { board: made, written } = board();
    const link = made.linkTo(nodeId('n2'));
    made.linkTo(nodeId('n1'))?.send(0, 0, 'word');
    for (const word of WORDS) link?.send(0, 0, word);
    expect(new Set(written)).to.deep.equal(new Set(['n2']));
    written.length = 0;
    made.flush();
    expect(written).to.deep.equal(['n1', 'n2']);
  });

  it("doesn't write full chunks early when a priority peer is set", () => {
    const { board: made, written } = board();
    made.priorityPeer = nodeId('n3');
    for (const word of WORDS) made.linkTo(nodeId('n2'))?.send(0, 0, word);
    expect(written).to.deep.equal([]);
  });

  it('stops writing when a socket is full and resumes when it drains', () => {
    const { board: made, written } = board(false);
    const link = made.linkTo(nodeId('n2'));
    for (const word of WORDS) link?.send(0, 0, word);
    made.flush();
    expect(written).to.deep.equal(['n2']);
    link?.drained();
    expect(written).to.deep.equal(['n2', 'n2']);
  });
});
