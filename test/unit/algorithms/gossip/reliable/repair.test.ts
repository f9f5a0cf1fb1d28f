import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  B,
  C,
  ReliableGossipDriver,
  ids,
  rumor,
  formatGossipEffects,
} from '../../../../support/gossip/reliable-bench.ts';
import { RELIABLE_DEFAULTS } from '../../../../../pkg/algorithms/gossip/reliable/settings.ts';

describe('ReliableGossip repair', () => {
  it('responds to a "graft" request with the rumor, and pushes later rumors only if the request sets "adopt"', () => {
    const bench = new ReliableGossipDriver({ fanOut: { kind: 'fixed', peers: 0 } });
    bench.hear(B, rumor(1));
    expect(
      formatGossipEffects(bench.hear(C, { kind: 'graft', ids: ids('b', 1, 2), adopt: false })),
    ).to.deep.equal(['c rumor']);
    expect(formatGossipEffects(bench.hear(B, rumor(2)))).to.deep.equal(['! deliver']);
    bench.hear(C, { kind: 'graft', ids: ids('b', 1, 1), adopt: true });
    expect(formatGossipEffects(bench.hear(B, rumor(3)))).to.deep.equal(['! deliver', 'c rumor']);
  });

  it('limits the number of rumors and bytes that it sends in response to one "graft" request', () => {
    const settings = { graftsMax: 3, answerBytesMax: 25 };
    const bench = new ReliableGossipDriver({ settings });
    for (let i = 1; i <= 5; i++) bench.hear(B, rumor(i, { payload: '' }));
    const all = { kind: 'graft', ids: ids('b', 1, 9), adopt: false } as const;
    expect(bench.hear(C, all).length).to.equal(3);
    for (let i = 6; i <= 9; i++) bench.hear(B, rumor(i, { payload: 'x'.repeat(20) }));
    expect(bench.hear(C, { ...all, ids: ids('b', 6, 9) }).length).to.equal(2);
  });

  it('sends an "offer" instead of pushing a large payload, and requests the payload as soon as it gets an offer', () => {
    const bench = new ReliableGossipDriver();
    const large = 'x'.repeat(RELIABLE_DEFAULTS.eagerBytesMax);
    expect(formatGossipEffects(bench.hear(B, rumor(1, { payload: large })))).to.deep.equal([
      '! deliver',
      'c offer',
    ]);
    const offer = { kind: 'offer', id: 'b:2', bytes: 100_000 } as const;
    expect(formatGossipEffects(bench.hear(C, offer))).to.deep.equal(['c graft']);
    expect(formatGossipEffects(bench.hear(B, offer))).to.deep.equal([]);
  });

  it("sends a digest only when checksums differ, and uses a peer's digest to find what each side lacks", () => {
    const bench = new ReliableGossipDriver();
    bench.hear(B, rumor(1));
    bench.hear(B, rumor(3));
    const sync = bench.timer('sync', 1250).find((effect) => effect.kind === 'send');
    if (sync?.body.kind !== 'sync') throw new Error('no comparison');
    expect(bench.hear(C, sync.body)).to.deep.equal([]);
    expect(bench.hear(C, { kind: 'sync', count: 2, sum: 1 })).to.deep.equal([
      { kind: 'send', to: C, body: { kind: 'digest', ids: ids('b', 1, 1, 3, 3) } },
    ]);
    const effects = bench.hear(C, { kind: 'digest', ids: ids('b', 2, 3) });
    expect(effects).to.deep.include({
      kind: 'send',
      to: C,
      body: { kind: 'ihave', ids: ids('b', 1, 1) },
    });
    expect(bench.process.view()).to.include({ missing: 1 });
  });

  it('times a "graft" response by when it arrives, so deferred bookkeeping doesn\'t inflate the retry delay', () => {
    const { graftMs, graftAgainMs } = RELIABLE_DEFAULTS;
    const bench = new ReliableGossipDriver();
    for (let i = 1; i <= 10; i++) {
      bench.hear(C, { kind: 'ihave', ids: ids('b', i, i) });
      expect(formatGossipEffects(bench.timer('graft', graftMs))).to.deep.equal(['c graft']);
      bench.now += 2;
      bench.hear(C, rumor(i, { direct: true, pushed: false }));
      bench.timer('graft', graftAgainMs);
    }
    bench.hear(C, { kind: 'ihave', ids: ids('b', 11, 11) });
    for (const afterMs of [graftMs, graftAgainMs]) {
      expect(formatGossipEffects(bench.timer('graft', afterMs))).to.deep.equal(['c graft']);
    }
  });
});
