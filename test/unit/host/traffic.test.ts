import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../pkg/core/ids.ts';
import { Random } from '../../../pkg/core/random.ts';
import { linkRules } from '../../../pkg/faults/link-rules.ts';
import { Host } from '../../../pkg/host/host.ts';
import { TrafficCounter } from '../../../pkg/host/traffic.ts';
import { FakeClock, FakeTransport, ids } from '../../support/fakes.ts';

const PEERS = ids('n2', 'n3', 'n4');

describe('TrafficCounter', () => {
  it('starts with all counts at zero', () => {
    expect(new TrafficCounter(PEERS).counts(0)).to.deep.equal({
      sent: 0,
      received: 0,
      droppedByFault: 0,
      duplicatedByFault: 0,
      bytes: 0,
      byKind: {},
      peers: {},
    });
  });

  it('counts messages by kind and peer, and includes unknown peers only in the totals', () => {
    const traffic = new TrafficCounter(ids('n2'));
    traffic.countSent(nodeId('n2'), 'value', 1);
    traffic.countSent(nodeId('n2'), 'value', 2);
    traffic.countSent(nodeId('n9'), 'again', 0);
    traffic.countReceived(nodeId('n9'));
    traffic.countReceived(nodeId('n2'));
    traffic.countBytes(70);
    traffic.countBytes(5);
    expect(traffic.counts(2)).to.deep.equal({
      sent: 4,
      received: 2,
      droppedByFault: 1,
      duplicatedByFault: 1,
      bytes: 75,
      byKind: { value: 3, again: 1 },
      peers: { n2: [3, 0, 1] },
    });
  });
});

describe('a host with link faults', () => {
  it('counts each sent message as either transmitted or dropped, in total and per peer', async () => {
    const share = fc.double({ min: 0, max: 1, noNaN: true });
    const sends = fc.array(
      fc.record({ to: fc.constantFrom(...PEERS), kind: fc.constantFrom('value', 'again') }),
      { maxLength: 60 },
    );
    await fc.assert(
      fc.property(sends, share, share, share, fc.nat(), (plan, loss, duplicate, reorder, seed) => {
        const transport = new FakeTransport<{ kind: string }>();
        const delay = { kind: 'uniform', min: 0, max: 5 } as const;
        const host = new Host({
          process: {
            step: () => plan.map(({ to, kind }) => ({ kind: 'send', to, body: { kind } })),
            view: () => ({}),
          },
          peers: PEERS,
          transport,
          clock: new FakeClock(),
          record: () => undefined,
          recordMessages: false,
          rulesTo: (to) =>
            linkRules({ delay, loss, duplicate, reorder }, Random.fromSeed(seed), {
              from: nodeId('n1'),
              to,
            }),
        });
        host.start();
        const counts = host.counts();
        const passed = transport.sent.length;
        expect(counts.sent).to.equal(passed + counts.droppedByFault);
        expect(counts.sent).to.equal(plan.length + counts.duplicatedByFault);
        expect(counts.bytes).to.equal(10 * passed);
        const kinds = Object.values(counts.byKind).reduce((sum, number) => sum + number, 0);
        expect(kinds).to.equal(counts.sent);
        for (const peer of PEERS) {
          const [sent = -1, dropped = -1] = counts.peers[peer] ?? [];
          const frames = transport.sent.filter(({ to }) => to === peer).length;
          expect(sent).to.equal(frames + dropped);
        }
      }),
    );
  });

  it("looks up a link's rules only once, and passes them the current time on each send", () => {
    const asked: string[] = [];
    const times: number[] = [];
    const clock = new FakeClock();
    const host = new Host({
      process: {
        step: () => [{ kind: 'send', to: nodeId('n2'), body: { kind: 'value' } }],
        view: () => ({}),
      },
      peers: PEERS,
      transport: new FakeTransport<{ kind: string }>(),
      clock,
      record: () => undefined,
      recordMessages: false,
      rulesTo: (to) => {
        asked.push(to);
        return [
          {
            apply: (copies, now) => {
              times.push(now);
              return copies.map((hold) => millis(hold + 1));
            },
          },
        ];
      },
    });
    host.start();
    clock.advance(7);
    host.command('again', null);
    expect(asked).to.deep.equal(['n2']);
    expect(times).to.deep.equal([0, 7]);
  });
});
