import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { MissingRumors } from '../../../../../pkg/algorithms/gossip/reliable/missing.ts';
import { RELIABLE_DEFAULTS } from '../../../../../pkg/algorithms/gossip/reliable/settings.ts';

const [A, B, C] = [nodeId('a'), nodeId('b'), nodeId('c')];
const name = (counter: number) => ({ origin: 'o', counter });
const announced = (by = A) => ({ by, offered: false, slackMs: 0 });
const offered = (by = A, slackMs = 0) => ({ by, offered: true, slackMs });

const settings = { ...RELIABLE_DEFAULTS, graftMs: 100, graftAgainMs: 40, graftMsMax: 1000 };

/** Takes the requests due at `now`, and formats each as the peer, the number of rumors, and the `adopt` flag. */
const due = (missing: MissingRumors, now: number) =>
  Array.from(
    missing.takeDueRequests(now),
    ({ to, names, adopt }) => `${to} ${names.length} ${adopt}`,
  );

describe('MissingRumors', () => {
  it('requests a rumor from its first announcer after graftMs, then rotates through the announcers', () => {
    const missing = new MissingRumors(settings);
    for (const by of [A, B, A])
      expect(missing.recordAnnouncement(name(1), announced(by), 0)).to.equal(100);
    expect(due(missing, 99)).to.deep.equal([]);
    expect(due(missing, 100)).to.deep.equal(['a 1 true']);
    expect(missing.dueAt).to.equal(140);
    expect(due(missing, 140)).to.deep.equal(['b 1 true']);
    expect(due(missing, 180)).to.deep.equal(['a 1 true']);
  });

  it('doubles the retry delay after every two unanswered requests, up to 16 times the initial delay', () => {
    const missing = new MissingRumors(settings);
    missing.recordAnnouncement(name(1), announced(), 0);
    const waits: number[] = [];
    for (let now = 100, i = 0; i < 12; i++) {
      missing.takeDueRequests(now);
      waits.push(missing.dueAt - now);
      now = missing.dueAt;
    }
    expect(waits).to.deep.equal([40, 40, 80, 80, 160, 160, 320, 320, 640, 640, 640, 640]);
  });

  it('caps the retry delay at graftMsMax, even after slow responses and many retries', () => {
    const missing = new MissingRumors(settings);
    missing.recordAnnouncement(name(1), announced(), 0);
    missing.takeDueRequests(100);
    missing.recordArrival('o:1', A, 900);
    missing.recordAnnouncement(name(2), announced(), 900);
    for (let i = 0; i < 12; i++) {
      const now = missing.dueAt;
      missing.takeDueRequests(now);
      expect(missing.dueAt - now).to.be.at.most(settings.graftMsMax);
    }
  });

  it('resets the backoff when another peer announces the rumor', () => {
    const missing = new MissingRumors(settings);
    missing.recordAnnouncement(name(1), announced(A), 0);
    let now = 0;
    for (let i = 0; i < 9; i++) {
      now = missing.dueAt;
      missing.takeDueRequests(now);
    }
    expect(missing.dueAt).to.equal(now + 640);
    expect(missing.recordAnnouncement(name(1), announced(B), now + 100)).to.equal(now + 40);
  });

  it("requests an offered rumor immediately, without asking to become the peer's child in the broadcast tree", () => {
    const missing = new MissingRumors(settings);
    expect(missing.recordAnnouncement(name(1), offered(), 0)).to.be.at.most(0);
    expect(due(missing, 0)).to.deep.equal(['a 1 false']);
  });

  it("retries with a peer that offered the rumor instead of an announcer that hasn't responded", () => {
    const missing = new MissingRumors(settings);
    missing.recordAnnouncement(name(1), announced(A), 0);
    missing.takeDueRequests(100);
    missing.takeDueRequests(140);
    // C isn't asked until 180 ms, when the request sent at 140 ms times out.
    expect(missing.recordAnnouncement(name(1), offered(C), 141)).to.equal(180);
    expect(due(missing, 180)).to.deep.equal(['c 1 false']);
  });

  it('allows extra time for a large payload before retrying', () => {
    const missing = new MissingRumors(settings);
    missing.recordAnnouncement(name(1), offered(A, 300), 0);
    missing.takeDueRequests(0);
    expect(missing.dueAt).to.equal(340);
  });

  it('limits outstanding requests to graftsMax, and forgets rumors after horizonMs', () => {
    const missing = new MissingRumors({ ...settings, graftsMax: 3, horizonMs: 500 });
    for (let i = 1; i <= 5; i++) missing.recordAnnouncement(name(i), announced(), 0);
    expect(due(missing, 100)).to.deep.equal(['a 3 true']);
    expect(due(missing, 120)).to.deep.equal([]);
    missing.recordArrival('o:1', A, 130);
    missing.recordArrival('o:2', A, 130);
    // The third rumor is requested again, along with the two queued rumors.
    expect(due(missing, 140)).to.deep.equal(['a 3 true']);
    expect(due(missing, 501)).to.deep.equal([]);
    expect(missing.size).to.equal(0);
  });

  it('tracks at most missingMax rumors and announcersMax announcers per rumor', () => {
    const missing = new MissingRumors({ ...settings, missingMax: 2, announcersMax: 2 });
    for (let i = 1; i <= 3; i++) missing.recordAnnouncement(name(i), announced(), 0);
    expect(missing.size).to.equal(2);
    for (const by of [B, C]) missing.recordAnnouncement(name(1), announced(by), 0);
    const asked = [100, 140, 180].flatMap((now) => due(missing, now).map((text) => text[0]));
    expect(asked).to.not.include('c');
  });

  it('waits longer before requesting a rumor when earlier rumors arrived well after their announcements', () => {
    const missing = new MissingRumors(settings);
    missing.recordAnnouncement(name(1), announced(), 0);
    missing.recordArrival('o:1', A, 80);
    // One 80 ms sample gives an estimate of 80 / 8 + 4 * (80 / 4) = 90 ms, so the 100 ms minimum still applies.
    expect(missing.recordAnnouncement(name(2), announced(), 1000)).to.equal(1100);
    missing.recordArrival('o:2', A, 1090);
    expect(missing.recordAnnouncement(name(3), announced(), 2000)).to.be.within(2101, 2200);
  });

  it('waits longer before future requests when a late push shows that a request was premature', () => {
    const missing = new MissingRumors(settings);
    missing.recordAnnouncement(name(1), announced(), 0);
    missing.takeDueRequests(100);
    missing.recordArrival('o:1', A, 110);
    missing.recordLatePush('o:1', 400);
    expect(missing.recordAnnouncement(name(2), announced(), 1000)).to.be.above(1400);
  });

  it('adapts the retry delay to response times, ignoring responses to retried requests', () => {
    const missing = new MissingRumors(settings);
    missing.recordAnnouncement(name(1), announced(), 0);
    missing.takeDueRequests(100);
    missing.takeDueRequests(140);
    missing.recordArrival('o:1', A, 900);
    missing.recordAnnouncement(name(2), announced(), 1000);
    missing.takeDueRequests(1100);
    expect(missing.dueAt).to.equal(1140);
    missing.recordArrival('o:2', A, 1400);
    missing.recordAnnouncement(name(3), announced(), 2000);
    missing.takeDueRequests(2100);
    // Only the 300 ms response counts, so the retry delay is 300 / 8 + 4 * (300 / 4) = 337.5 ms.
    expect(missing.dueAt).to.equal(2437.5);
  });

  it("doesn't request rumors from peers that have left", () => {
    const missing = new MissingRumors(settings);
    for (const by of [A, B]) missing.recordAnnouncement(name(1), announced(by), 0);
    missing.recordAnnouncement(name(2), announced(A), 0);
    missing.retainPeers((id) => id !== A);
    expect(due(missing, 100)).to.deep.equal(['b 1 true']);
    expect(missing.size).to.equal(1);
  });
});
