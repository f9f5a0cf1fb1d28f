import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { MessageHeader } from '../../../../pkg/algorithms/membership/message.ts';
import { MEMBERSHIP_DEFAULTS } from '../../../../pkg/algorithms/membership/settings.ts';
import {
  MembershipDriver,
  PEER_STATUS,
  memberClaimAbout,
} from '../../../support/gossip/membership-alone.ts';
import { idOf } from '../../../support/gossip/membership.ts';
import { expectMentions } from '../../../support/facts.ts';
import { captureLabError } from '../../../support/values.ts';

const [N1, N2, N3, N4, N5] = [idOf(1), idOf(2), idOf(3), idOf(4), idOf(5)];
const { directMs, probeMs, nackShare } = MEMBERSHIP_DEFAULTS;
const PING: MessageHeader = { kind: 'ping', sequence: 3, checksum: 0 };

describe('Membership', () => {
  it('adds and reports the members listed in a "join" command, and syncs with three of them', () => {
    const alone = new MembershipDriver().knows(N1, N2, N3, N4, N5);
    expect(alone.facts).to.deep.equal(['n2 alive@0', 'n3 alive@0', 'n4 alive@0', 'n5 alive@0']);
    expect(alone.sent).to.have.length(3);
    expect(alone.bodies.every(({ kind }) => kind === 'sync')).to.equal(true);
    expect(alone.process.members).to.deep.include({ id: N2, info: { of: 'n2' } });
  });

  it('emits a "member" event with only the member\'s ID, state, incarnation, and info', () => {
    const { effects } = new MembershipDriver().hears(N2, { kind: 'news' });
    const facts = effects.flatMap((effect) => (effect.kind === 'emit' ? [effect.fact] : []));
    expect(facts).to.deep.equal([{ kind: 'member', id: N2, ...PEER_STATUS }]);
  });

  it('adds the unknown sender of a ping as a member, and includes its own state in the pong', () => {
    const alone = new MembershipDriver().hears(N2, PING);
    expect(alone.facts).to.deep.equal(['n2 alive@7']);
    expect(alone.bodies[0]).to.deep.equal({
      kind: 'pong',
      sequence: 3,
      me: { state: 'alive', incarnation: 5, info: { port: 1 } },
      updates: [{ id: N2, ...PEER_STATUS, ageMs: 0, by: [] }],
    });
  });

  it("syncs at most once per syncMs when a ping's checksum differs and no updates are queued", () => {
    const alone = new MembershipDriver({ retransmit: 1 }).hears(N2, PING);
    const kinds = (): readonly string[] => alone.bodies.map(({ kind }) => kind);
    expect(kinds()).to.deep.equal(['pong', 'sync']);
    alone.now = 100;
    expect(alone.hears(N2, PING).bodies.map(({ kind }) => kind)).to.deep.equal(['pong']);
    alone.now = MEMBERSHIP_DEFAULTS.syncMs;
    expect(alone.hears(N2, PING).bodies.map(({ kind }) => kind)).to.deep.equal(['pong', 'sync']);
    alone.now = 2 * MEMBERSHIP_DEFAULTS.syncMs;
    const checksum = Number(alone.process.view()['checksum']);
    alone.hears(N2, { kind: 'ping', sequence: 1, checksum });
    expect(kinds()).to.deep.equal(['pong']);
  });

  it("doesn't sync while queued updates or a suspicion could explain a checksum mismatch", () => {
    const alone = new MembershipDriver().hears(N2, PING);
    expect(alone.bodies.map(({ kind }) => kind)).to.deep.equal(['pong']);
    const suspicious = new MembershipDriver({ retransmit: 1 });
    suspicious.hears(N2, { kind: 'news' }, [memberClaimAbout(N3, 'suspect@1')]).fires('push');
    expect(suspicious.process.view()).to.deep.include({ news: 0, suspects: [N3] });
    expect(suspicious.hears(N2, PING).bodies.map(({ kind }) => kind)).to.deep.equal(['pong']);
  });

  it('sends three indirect probes and another ping when a direct probe times out', () => {
    const alone = new MembershipDriver();
    for (const id of [N2, N3, N4, N5]) alone.hears(id, { kind: 'news' });
    const probed = alone.probes();
    expect(alone.timers).to.deep.equal([`direct ${directMs}`, `period ${probeMs}`]);
    alone.fires('direct');
    const kinds = alone.bodies.map(({ kind }) => kind);
    expect(kinds).to.deep.equal(['ping-req', 'ping-req', 'ping-req', 'ping']);
    const targets = alone.bodies.flatMap((body) => (body.kind === 'ping-req' ? body.target : []));
    expect(targets).to.deep.equal([probed, probed, probed]);
  });

  it("doubles the probe timeouts for a member that it hasn't heard from, to allow time to connect", () => {
    const alone = new MembershipDriver().knows(N2);
    alone.probes();
    expect(alone.timers).to.deep.equal([`direct ${2 * directMs}`, `period ${2 * probeMs}`]);
    alone.hears(N2, { kind: 'pong', sequence: 1 }).fires('period');
    expect(alone.timers).to.deep.equal([`direct ${directMs}`, `period ${probeMs}`]);
  });

  it('prefers to send indirect probes through members that it has already heard from', () => {
    const alone = new MembershipDriver().knows(N2, N3, N4, N5, idOf(6), idOf(7), idOf(8));
    for (const id of [N2, N3, N4, N5]) alone.hears(id, { kind: 'news' });
    alone.probes();
    alone.fires('direct');
    const helpers = alone.sent.filter((text) => text.startsWith('ping-req'));
    expect(helpers).to.have.length(3);
    for (const text of helpers) expect(text.slice(9, 11)).to.be.oneOf([N2, N3, N4, N5]);
  });

  it("suspects a probe target that hasn't responded by the end of the probe period", () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' });
    expect(alone.probes()).to.equal(N2);
    alone.fires('direct').fires('period');
    expect(alone.facts).to.deep.equal(['health 1', 'n2 suspect@7']);
    // The next ping immediately tells the target that it's suspected.
    expect(alone.sent).to.deep.equal(['ping n2 [n2 suspect@7]']);
  });

  for (const answer of ['directly', 'late', 'to a helper'] as const) {
    it(`doesn't suspect a probe target that responds ${answer}`, () => {
      const alone = new MembershipDriver().knows(N2, N3, N4);
      const probed = alone.probes();
      const [ping] = alone.bodies;
      if (ping?.kind !== 'ping') throw new Error('no ping');
      const pong: MessageHeader = { kind: 'pong', sequence: ping.sequence };
      if (answer === 'directly') alone.hears(probed, pong);
      alone.fires('direct');
      const helper = [N2, N3, N4].find((id) => id !== probed)!;
      if (answer === 'directly') expect(alone.sent).to.deep.equal([]);
      else alone.hears(answer === 'late' ? probed : helper, pong);
      alone.fires('period');
      expect(alone.facts).to.deep.equal([]);
    });
  }

  it('ignores a pong from the wrong member or with the wrong sequence number', () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' });
    alone.probes();
    alone.hears(N2, { kind: 'pong', sequence: 99 }).hears(N3, { kind: 'pong', sequence: 1 });
    alone.fires('period');
    expect(alone.facts).to.include('n2 suspect@7');
  });

  it('raises its local health multiplier by the number of "ping-req" messages only if all go unanswered', () => {
    for (const nacks of [0, 1, 3]) {
      const alone = new MembershipDriver().knows(N2, N3, N4, N5);
      const probed = alone.probes();
      const [ping] = alone.bodies;
      alone.fires('direct');
      const helpers = [N2, N3, N4, N5].filter((id) => id !== probed);
      const sequence = ping?.kind === 'ping' ? ping.sequence : 0;
      for (const helper of helpers.slice(0, nacks)) alone.hears(helper, { kind: 'nack', sequence });
      alone.fires('period');
      const blame = alone.facts.filter((fact) => fact.startsWith('health'));
      expect(blame).to.deep.equal(nacks === 0 ? ['health 3'] : []);
    }
  });

  it('makes a member its next probe target when that member doesn\'t respond to a "ping-req"', () => {
    const alone = new MembershipDriver().knows(N2, N3, N4, N5);
    const probed = alone.probes();
    const [ping] = alone.bodies;
    alone.fires('direct');
    const [silent, ...others] = [N2, N3, N4, N5].filter((id) => id !== probed);
    const sequence = ping?.kind === 'ping' ? ping.sequence : 0;
    for (const helper of others) alone.hears(helper, { kind: 'nack', sequence });
    alone.fires('period');
    expect(alone.sent[0]).to.match(new RegExp(`^ping ${silent}`, 'u'));
  });

  it('doesn\'t send a "ping-req" to a suspected member', () => {
    const alone = new MembershipDriver().knows(N2, N3, N4, N5);
    const first = alone.probes();
    alone.fires('direct');
    alone.fires('period');
    alone.fires('direct');
    const asked = alone.sent.filter((sent) => sent.startsWith('ping-req'));
    expect(asked).to.have.length(2);
    expect(asked.filter((sent) => sent.startsWith(`ping-req ${first}`))).to.deep.equal([]);
  });

  it('pings a suspected member every period until the member refutes the suspicion', () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' });
    alone.probes();
    alone.fires('period');
    for (let i = 0; i < 3; i++) {
      alone.fires('inquiry');
      expect(alone.sent).to.deep.equal(['ping n2 [n2 suspect@7]']);
      expect(alone.timers).to.deep.equal([`inquiry ${probeMs}`]);
    }
    alone.hears(N2, { kind: 'pong', sequence: 99 }, [], { ...PEER_STATUS, incarnation: 8 });
    alone.fires('inquiry');
    expect([alone.sent, alone.timers]).to.deep.equal([[], []]);
  });

  it('handles a "ping-req" by pinging the target, sending a "nack" on timeout, and relaying the "pong"', () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' }).hears(N3, { kind: 'news' });
    alone.now = 50;
    alone.hears(N2, { kind: 'ping-req', sequence: 41, target: N3 });
    const [ping] = alone.bodies;
    if (ping?.kind !== 'ping') throw new Error('no ping');
    expect(alone.timers[0]).to.equal(`nack:${ping.sequence} ${directMs * nackShare}`);
    alone.fires(`nack:${ping.sequence}`);
    expect(alone.bodies[0]).to.include({ kind: 'nack', sequence: 41 });
    // A late pong is still relayed.
    alone.hears(N3, { kind: 'pong', sequence: ping.sequence });
    expect(alone.bodies[0]).to.include({ kind: 'pong', sequence: 41 });
    expect(alone.hears(N3, { kind: 'pong', sequence: ping.sequence }).sent).to.deep.equal([]);
  });

  it('immediately sends a "nack" when a "ping-req" names an unknown target', () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' });
    alone.hears(N2, { kind: 'ping-req', sequence: 41, target: N5 });
    expect(alone.bodies[0]).to.include({ kind: 'nack', sequence: 41 });
  });

  it("extends a probe's deadline once when its own timer fires late", () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' });
    alone.probes();
    alone.fires('period', 200);
    expect(alone.facts).to.deep.equal(['health 2']);
    expect(alone.timers).to.deep.equal([`period ${directMs}`]);
    alone.fires('period', 200);
    expect(alone.facts).to.include('n2 suspect@7');
  });

  it('extends a suspicion timeout once when its own timer fires late', () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' }, [
      memberClaimAbout(N3, 'suspect@1'),
    ]);
    alone.fires('suspect:n3', 400);
    expect(alone.facts).to.deep.equal(['health 2']);
    expect(alone.timers).to.include(`suspect:n3 ${directMs}`);
    alone.fires('suspect:n3', 400);
    expect(alone.facts).to.deep.equal(['health 4', 'n3 dead@1']);
  });

  it('immediately refutes a suspicion about itself, telling the member that reported it and any known accusers', () => {
    const alone = new MembershipDriver().hears(N3, { kind: 'news' });
    alone.hears(N2, { kind: 'news' }, [memberClaimAbout(N1, 'suspect@5', [N3, N4])]);
    expect(alone.facts).to.deep.equal(['n2 alive@7', 'health 1', 'refuted 6']);
    expect(alone.bodies.map(({ me }) => me.incarnation)).to.deep.equal([6, 6]);
    expect(alone.sent.map((text) => text.slice(0, 7))).to.deep.equal(['news n3', 'news n2']);
  });

  it('refutes a "dead" claim that predates its restart, and doesn\'t raise its local health multiplier', () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' }, [
      memberClaimAbout(N1, 'dead@90'),
    ]);
    expect(alone.facts).to.deep.equal(['n2 alive@7', 'refuted 91']);
  });

  it('tells a member that restarted with a lower incarnation number what its previous number was', () => {
    // With `retransmit: 1`, the update leaves the queue right away, so it can't appear in the next pong by coincidence.
    const alone = new MembershipDriver({ retransmit: 1 }).hears(N2, PING, [], {
      ...PEER_STATUS,
      incarnation: 70,
    });
    alone.hears(N2, PING, [], { ...PEER_STATUS, incarnation: 1 });
    expect(alone.sent[0]).to.equal('pong n2 [n2 alive@70]');
  });

  it('treats a report that a live member is dead as a suspicion with the minimum timeout', () => {
    const alone = new MembershipDriver();
    alone.hears(
      N2,
      { kind: 'news' },
      [3, 4, 5].map((index) => memberClaimAbout(idOf(index), 'alive@1')),
    );
    alone.hears(N2, { kind: 'news' }, [memberClaimAbout(N3, 'dead@1')]);
    expect(alone.facts).to.deep.equal(['n3 suspect@1']);
    expect(alone.timers).to.include('suspect:n3 1000');
  });

  it('moves a member to the front of the probe order when others suspect it, but only if already connected to it', () => {
    const first = new Set<string>();
    for (const suspect of [N3, N4, N5]) {
      const suspicion = memberClaimAbout(suspect, 'suspect@7', [N2]);
      const alone = new MembershipDriver().knows(N2, N3, N4, N5).hears(suspect, { kind: 'news' });
      expect(alone.hears(N2, { kind: 'news' }, [suspicion]).probes()).to.equal(suspect);
      const stranger = new MembershipDriver()
        .knows(N2, N3, N4, N5)
        .hears(N2, { kind: 'news' }, [suspicion]);
      first.add(String(stranger.probes()));
    }
    expect(first.size).to.equal(1);
  });

  it('shortens the suspicion timeout with each independent confirmation', () => {
    const alone = new MembershipDriver().knows(N2, N3, N4, N5, idOf(6));
    const timers = [[N3], [N3, N4], [N5], [N1]].map((by) => {
      alone.hears(N2, { kind: 'news' }, [memberClaimAbout(N2, 'suspect@9', by)]);
      return alone.timers.filter((text) => text.startsWith('suspect:')).at(-1);
    });
    // The timeout falls from 5,000 ms to 1,000 ms over the three expected confirmations.
    expect(timers).to.deep.equal([
      'suspect:n2 5000',
      'suspect:n2 3000',
      'suspect:n2 1830',
      'suspect:n2 1000',
    ]);
  });

  it('pings a member once on a "hint" that it may have failed, and suspects it as soon as that ping times out', () => {
    const alone = new MembershipDriver().hears(N2, { kind: 'news' }).hears(N3, { kind: 'news' });
    alone.command('hint', { id: N2 });
    expect(alone.bodies.map(({ kind }) => kind)).to.deep.equal(['ping']);
    expect(alone.timers).to.deep.equal([`check:n2 ${directMs}`]);
    expect(alone.command('hint', { id: N2 }).effects).to.deep.equal([]);
    alone.fires('check:n2');
    expect(alone.facts).to.deep.equal(['n2 suspect@7']);
    expect(alone.command('hint', { id: N5 }).effects).to.deep.equal([]);
  });

  it('raises its local health multiplier when the event loop lags', () => {
    const alone = new MembershipDriver();
    expect(alone.command('lag', { ms: 20 }).facts).to.deep.equal([]);
    expect(alone.command('lag', { ms: 60 }).facts).to.deep.equal(['health 1']);
    expect(alone.command('lag', { ms: 1000 }).facts).to.deep.equal(['health 3']);
    expect(alone.hears(N2, { kind: 'news' }).probes()).to.equal(N2);
    expect(alone.timers).to.deep.equal([`direct ${4 * directMs}`, `period ${4 * probeMs}`]);
  });

  it('notifies every member when it leaves, sets no more timers, and still responds to pings', () => {
    const alone = new MembershipDriver().knows(N2, N3).command('leave', {});
    expect(alone.sent.map((text) => text.slice(0, 7)).toSorted()).to.deep.equal([
      'news n2',
      'news n3',
    ]);
    expect(alone.bodies.map(({ me }) => me.state)).to.deep.equal(['left', 'left']);
    expect(alone.timers).to.deep.equal([]);
    alone.hears(N2, PING, [memberClaimAbout(N1, 'suspect@5')]);
    expect(alone.bodies[0]).to.deep.include({
      kind: 'pong',
      me: { state: 'left', incarnation: 5, info: { port: 1 } },
    });
    expect(alone.command('leave', {}).effects).to.deep.equal([]);
  });

  it('records that an unknown member is dead, unless the tombstone has already expired', () => {
    const alone = new MembershipDriver();
    alone.hears(N2, { kind: 'news' }, [memberClaimAbout(N3, 'dead@4')]);
    expect(alone.facts).to.include('n3 dead@4');
    const old = { ...memberClaimAbout(N4, 'dead@4'), ageMs: MEMBERSHIP_DEFAULTS.tombstoneMs };
    expect(alone.hears(N2, { kind: 'news' }, [old]).facts).to.deep.equal([]);
    alone.hears(N2, { kind: 'news' }, [memberClaimAbout(N3, 'alive@4')]);
    expect([alone.facts, alone.sent]).to.deep.equal([[], ['news n2 [n3 dead@4, n2 alive@7]']]);
  });

  it('rejects unknown commands and invalid arguments', () => {
    for (const [name, args, code, fact] of [
      ['sleep', {}, 'ERR_NO_COMMAND', 'sleep'],
      ['hint', {}, 'ERR_BAD_SHAPE', 'id'],
      ['join', { members: [{ id: 'n2' }] }, 'ERR_BAD_SHAPE', 'member.info'],
      ['lag', [], 'ERR_BAD_SHAPE', 'lag'],
    ] as const) {
      const error = captureLabError(() => new MembershipDriver().command(name, args));
      expect(error.code, name).to.equal(code);
      expectMentions(error.message, fact);
    }
  });
});
