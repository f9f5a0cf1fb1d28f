import { expect } from 'chai';
import { describe, it } from 'mocha';
import * as fc from 'fast-check';
import { type ReliableMessage } from '../../../../../pkg/algorithms/gossip/reliable/reliable.ts';
import {
  A,
  B,
  C,
  D,
  ReliableGossipDriver,
  ids,
  rumor,
  formatGossipEffects,
} from '../../../../support/gossip/reliable-bench.ts';
import { RELIABLE_DEFAULTS } from '../../../../../pkg/algorithms/gossip/reliable/settings.ts';

describe('ReliableGossip', () => {
  it('delivers a rumor once and forwards it to peers other than the sender', () => {
    const bench = new ReliableGossipDriver();
    const effects = bench.hear(B, rumor(1));
    expect(formatGossipEffects(effects)).to.deep.equal(['! deliver', 'c rumor']);
    expect(effects).to.deep.include({
      kind: 'emit',
      fact: { kind: 'deliver', id: 'b:1', from: 'b', hops: 1 },
    });
    expect(bench.process.payloadOf('b:1')).to.equal('news');
    expect(formatGossipEffects(bench.hear(C, rumor(1)))).to.deep.equal([]);
    expect(bench.process.view()).to.include({ delivered: 1, duplicates: 1 });
  });

  it('prunes a peer that pushes duplicates, and stops pushing to a peer that sends a "prune" message', () => {
    const bench = new ReliableGossipDriver();
    for (const counter of [1, 2]) bench.hear(B, rumor(counter));
    expect(formatGossipEffects(bench.hear(C, rumor(1)))).to.deep.equal([]);
    expect(formatGossipEffects(bench.hear(C, rumor(2)))).to.deep.equal(['c prune']);
    bench.hear(C, { kind: 'prune', origin: 'b' });
    expect(formatGossipEffects(bench.hear(B, rumor(3)))).to.deep.equal(['! deliver']);
  });

  it("prunes a peer that echoes this node's own rumor, and doesn't deliver the echo", () => {
    const bench = new ReliableGossipDriver();
    bench.command('publish', { payload: 'mine' });
    const echo = rumor(1, { id: 'a:1', root: A });
    expect(formatGossipEffects(bench.hear(B, echo))).to.deep.equal(['b prune']);
  });

  it('acknowledges several rumors from one publisher in a single message', () => {
    const bench = new ReliableGossipDriver();
    bench.hear(C, rumor(1));
    bench.hear(C, rumor(2));
    const effects = bench.timer('ack', RELIABLE_DEFAULTS.ackMs);
    expect(effects).to.deep.equal([
      { kind: 'send', to: B, body: { kind: 'ack', ids: ids('b', 1, 2) } },
    ]);
  });

  it('acknowledges a rumor from an unknown publisher only when that publisher asks', () => {
    const bench = new ReliableGossipDriver();
    const far = rumor(1, { id: 'd:1', root: D });
    bench.hear(C, far);
    expect(formatGossipEffects(bench.timer('ack', RELIABLE_DEFAULTS.ackMs))).to.deep.equal([]);
    const asked = bench.hear(D, { kind: 'ask', ids: ids('d', 1, 1) });
    expect(formatGossipEffects(asked)).to.deep.equal(['d ack']);
  });

  it('postpones "graft" requests when its timer fires late, because the missing rumors may already be queued', () => {
    const bench = new ReliableGossipDriver();
    bench.hear(B, { kind: 'ihave', ids: ids('b', 1, 2) });
    expect(
      formatGossipEffects(bench.timer('graft', RELIABLE_DEFAULTS.graftMs + 100)),
    ).to.deep.equal([]);
    bench.hear(B, rumor(1));
    const asked = bench.timer('graft', 1).filter(({ kind }) => kind === 'send');
    expect(asked).to.deep.equal([
      { kind: 'send', to: B, body: { kind: 'graft', ids: ids('b', 2, 2), adopt: true } },
    ]);
  });

  it('delivers and acknowledges a rumor even when its peer list is empty', () => {
    const bench = new ReliableGossipDriver({ peers: [] });
    expect(formatGossipEffects(bench.hear(B, rumor(1)))).to.deep.equal(['! deliver']);
    expect(formatGossipEffects(bench.timer('ack', RELIABLE_DEFAULTS.ackMs))).to.deep.equal([
      'b ack',
    ]);
    expect(formatGossipEffects(bench.timer('lazy', 10))).to.deep.equal([]);
    expect(formatGossipEffects(bench.timer('sync', 1000))).to.deep.equal([]);
  });

  it("completes a broadcast immediately when it's the only node", () => {
    const bench = new ReliableGossipDriver({ peers: [A] });
    expect(formatGossipEffects(bench.command('publish', { payload: 'x' }))).to.deep.equal([
      '! publish',
      '! complete',
    ]);
  });

  it('rebuilds its broadcast tree when all of its children have left', () => {
    const bench = new ReliableGossipDriver({ peers: [A, B] });
    const first = bench.command('publish', { payload: 'x' });
    expect(formatGossipEffects(first)).to.deep.equal(['! publish', 'b rumor']);
    bench.command('peers', { ids: [A, C] });
    const second = bench.command('publish', { payload: 'x' });
    expect(formatGossipEffects(second)).to.deep.equal(['! publish', 'c rumor']);
  });

  it('reports completion and the node count once every peer has acknowledged', () => {
    const bench = new ReliableGossipDriver();
    bench.command('publish', { payload: 'x' });
    expect(formatGossipEffects(bench.hear(B, { kind: 'ack', ids: ids('a', 1, 1) }))).to.deep.equal([
      '! acked',
    ]);
    expect(bench.hear(C, { kind: 'ack', ids: ids('a', 1, 1) })).to.deep.equal([
      { kind: 'emit', fact: { kind: 'acked', id: 'a:1', from: 'c', fresh: true } },
      { kind: 'emit', fact: { kind: 'complete', id: 'a:1', nodes: 3 } },
    ]);
  });

  it("doesn't acknowledge a rumor that's marked as seen but was never delivered", () => {
    const bench = new ReliableGossipDriver();
    bench.hear(C, rumor(5));
    bench.now = RELIABLE_DEFAULTS.horizonMs + 1;
    bench.hear(C, rumor(6));
    bench.timer('ack', 10);
    // Rumors 1 to 4 have been missing for longer than `horizonMs`, so rumor 4 counts as seen and can no longer be
    // delivered.
    expect(formatGossipEffects(bench.hear(C, rumor(4)))).to.deep.equal([]);
    bench.hear(B, { kind: 'ask', ids: ids('b', 4, 4) });
    expect(formatGossipEffects(bench.timer('ack', 10))).to.deep.equal([]);
  });

  it('stays within its storage limits under a flood of messages', () => {
    const settings = { storeMax: 50, missingMax: 40, rootsMax: 5, originsMax: 5 };
    const bench = new ReliableGossipDriver({ settings });
    for (let i = 1; i <= 500; i++) {
      bench.now += 1;
      bench.hear(B, rumor(2 * i, { id: `o${i % 50}:${i}` }));
      bench.hear(C, { kind: 'ihave', ids: ids('x', 100 * i, 100 * i + 50) });
      bench.command('publish', { payload: 'mine' });
    }
    for (const afterMs of [1, 1]) bench.timer('ask', afterMs);
    const view = bench.process.view();
    expect(view).to.include({ stored: 50, missing: 40 });
    expect(view['pending']).to.be.at.most(50);
  });

  it('throws on invalid command arguments, and ignores unknown commands and timers', () => {
    const bench = new ReliableGossipDriver();
    expect(() => bench.command('peers', { ids: 'everybody' })).to.throw('peers.ids');
    expect(() => bench.command('peers', { ids: ['n1', 'not a node'] })).to.throw('peers.ids[1]');
    expect(bench.command('dance', {})).to.deep.equal([]);
    expect(formatGossipEffects(bench.timer('of another'))).to.deep.equal([]);
  });

  it('never throws, sends to itself, or delivers a rumor twice under random event sequences', async () => {
    const counters = fc.tuple(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 0, max: 3 }));
    const spans = fc.array(
      fc.record({
        origin: fc.constantFrom('a', 'b', 'c'),
        runs: counters.map(([first, more]) => [first, first + more]),
      }),
      { maxLength: 2 },
    );
    const id = fc.constantFrom('a:1', 'b:1', 'b:2', 'c:1', 'no id');
    const message: fc.Arbitrary<ReliableMessage> = fc.oneof(
      fc.record({
        kind: fc.constant('rumor' as const),
        id,
        root: fc.constantFrom(A, B, C, D),
        hops: fc.nat(3),
        ageMs: fc.nat(70_000),
        pushed: fc.boolean(),
        direct: fc.boolean(),
        has: spans,
        payload: fc.constant('x'),
      }),
      fc.record({ kind: fc.constantFrom('ihave', 'ack', 'ask', 'digest' as const), ids: spans }),
      fc.record({ kind: fc.constant('graft' as const), ids: spans, adopt: fc.boolean() }),
      fc.record({ kind: fc.constant('offer' as const), id, bytes: fc.nat(1e6) }),
      fc.record({ kind: fc.constant('prune' as const), origin: fc.constantFrom('a', 'b') }),
      fc.record({ kind: fc.constant('sync' as const), count: fc.nat(2), sum: fc.nat(2) }),
    );
    const step = fc.oneof(
      { arbitrary: fc.tuple(fc.constantFrom(B, C, D), message), weight: 5 },
      {
        arbitrary: fc.constantFrom('publish', 'lazy', 'graft', 'ack', 'ask', 'sync', 'peers'),
        weight: 3,
      },
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
        const bench = new ReliableGossipDriver();
        const delivered: unknown[] = [];
        for (const next of steps) {
          bench.now += 7;
          const effects =
            typeof next !== 'string'
              ? bench.hear(...next)
              : next === 'publish'
                ? bench.command('publish', { payload: 'mine' })
                : next === 'peers'
                  ? bench.command('peers', { ids: steps.length % 2 === 0 ? [A, C] : [B, C] })
                  : bench.timer(next);
          for (const effect of effects) {
            if (effect.kind === 'send') expect(effect.to).to.not.equal(A);
            if (effect.kind === 'emit' && effect.fact.kind === 'deliver') {
              delivered.push(effect.fact['id']);
            }
          }
        }
        expect(new Set(delivered).size).to.equal(delivered.length);
        expect(delivered).to.not.include('a:1');
      }),
      { numRuns: 500 },
    );
  });

  it('piggybacks the IDs of received rumors when it sends a new rumor directly to every peer', () => {
    const bench = new ReliableGossipDriver();
    for (const counter of [1, 2]) bench.hear(B, rumor(counter, { direct: true }));
    const sent = bench.command('publish', { payload: 'x' }).find(({ kind }) => kind === 'send');
    expect(sent)
      .to.have.nested.property('body.has')
      .that.deep.equals(ids('b', 1, 2));
  });
});
