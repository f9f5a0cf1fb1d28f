/** Tests each quorum in the agreement service under its worst-case message order. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorCode } from '../../../../pkg/core/errors.ts';
import { millis, nodeId } from '../../../../pkg/core/ids.ts';
import { Instance, type InstancePort } from '../../../../pkg/services/agreement/instance.ts';
import type { InstanceEntry } from '../../../../pkg/services/agreement/message.ts';
import { asAgreeSettings } from '../../../../pkg/services/agreement/settings.ts';

interface Options {
  readonly n: number;
  readonly f: number;
  readonly tolerate: 'crashes' | 'lies';
  readonly range?: readonly [number, number];
}

const ignore = (): void => undefined;

const idOf = (place: number) => nodeId(`m${place}`);
const places = (from: number, count: number): number[] =>
  Array.from({ length: count }, (_, i) => from + i);

/** A member whose timer and message delivery are controlled by the test. Its input is its index. */
class Member {
  readonly outbox: { readonly to: string; readonly entry: InstanceEntry }[] = [];
  readonly #instance: Instance;
  #fireTimer = ignore;
  error: Error | null = null;
  isClosed = false;

  constructor(place: number, { n, ...options }: Options) {
    const members = places(0, n)
      .map(idOf)
      .map((id) => ({ sid: id, node: { ip: '127.0.0.1', port: 1 }, written: id, peer: id }));
    const port: InstancePort = {
      process: {
        now: 0,
        setTimer: (_name: string, _ms: number, fire: () => void) => (this.#fireTimer = fire),
        clearTimer: ignore,
      } as unknown as InstancePort['process'],
      peers: {
        checkReady: () => true,
        isOutdated: () => false,
      } as unknown as InstancePort['peers'],
      self: idOf(place),
      send: (to, _terms, entry) => this.outbox.push({ to, entry }),
      flushSoon: ignore,
      onDecided: ignore,
      onClosed: () => (this.isClosed = true),
    };
    const settings = asAgreeSettings({ ...options, epsilon: 0.5 }, n, millis(1000));
    const decided = (error: Error | null): void => void (this.error = error);
    this.#instance = new Instance(
      { key: 'x', name: 'x', members, settings, input: [place], decided },
      { terms: 'same', written: 'same' },
      port,
    );
    this.#instance.start();
    this.#instance.flush();
  }

  get decision(): number | undefined {
    return this.#instance.decision?.[0];
  }

  hear(from: number, entry: Partial<InstanceEntry>, terms = 'same'): void {
    const envelope = { kind: 'agreement', epoch: 1, terms, written: terms, entries: [] } as const;
    this.#instance.receive(idOf(from), envelope, { key: 'x', at: 0, bodies: [], ...entry });
    this.#instance.flush();
  }

  /**
   * Fires the timer.
   * @returns The members that this one asks to retransmit their messages.
   */
  askAgain(): string[] {
    this.outbox.length = 0;
    this.#fireTimer();
    this.#instance.flush();
    return this.outbox.filter(({ entry }) => entry.want !== undefined).map(({ to }) => to);
  }

  /** Whether this member would still send its round messages to a member that starts late. */
  servesRoundsTo(late: number): boolean {
    this.outbox.length = 0;
    this.hear(late, { want: 0 });
    return this.outbox.some(({ to, entry }) => to === idOf(late) && entry.bodies.length > 0);
  }
}

/**
 * Runs only the first `count` members.
 * @returns Their decisions once no messages are in flight.
 */
function decisionsAmong(count: number, options: Options): number[] {
  const members = places(0, count).map((place) => new Member(place, options));
  while (members.some(({ outbox }) => outbox.length > 0)) {
    for (const [from, { outbox }] of members.entries())
      for (const { to, entry } of outbox.splice(0)) members[Number(to.slice(1))]?.hear(from, entry);
  }
  return members.flatMap(({ decision }) => decision ?? []);
}

describe('an agreement instance', () => {
  // `smallest` lists each algorithm at its minimum group size, for f = 1 and f = 2.
  const range = [0, 16] as const;
  const smallest = [1, 2].flatMap((f): Options[] => [
    { n: 2 * f + 1, f, tolerate: 'crashes', range },
    { n: 3 * f + 1, f, tolerate: 'crashes' },
    { n: 3 * f + 1, f, tolerate: 'lies', range },
    { n: 5 * f + 1, f, tolerate: 'lies' },
  ]);
  const others: Options[] = [
    { n: 3, f: 0, tolerate: 'crashes' },
    { n: 5, f: 1, tolerate: 'lies', range },
  ];
  for (const options of [...smallest, ...others]) {
    const { n, f } = options;
    it(`decides with n - f active members but not with one fewer: ${JSON.stringify(options)}`, () => {
      const decisions = decisionsAmong(n - f, options);
      expect(decisions).to.have.length(n - f);
      expect(Math.max(...decisions) - Math.min(...decisions)).to.be.at.most(0.5);
      // With one member fewer, nobody may decide, because the missing members could be on the other side of a partition
      // and decide on a different value.
      expect(decisionsAmong(n - f - 1, options)).to.deep.equal([]);
    });
  }

  for (const options of smallest) {
    it(`rejects a group that is one member below the minimum size: ${JSON.stringify(options)}`, () => {
      expect(() => new Member(0, { ...options, n: options.n - 1 }))
        .to.throw()
        .with.property('code', 'ERR_TOO_FEW');
    });
  }

  it("adopts a single peer's decision and stops sending round messages under the crash model", () => {
    const late = new Member(0, { n: 7, f: 2, tolerate: 'crashes' });
    expect(late.servesRoundsTo(6)).to.equal(true);
    late.hear(1, { decision: [3] });
    expect(late.decision).to.equal(3);
    expect(late.servesRoundsTo(6)).to.equal(false);
  });

  it('stops sending round messages once it decides under the crash model', () => {
    const options = { n: 3, f: 1, tolerate: 'crashes', range: [0, 0.5] } as const;
    const member = new Member(0, options);
    for (let round = 0; round < 2 && member.decision === undefined; round++)
      member.hear(1, {
        at: round,
        bodies: member.outbox.findLast(({ to }) => to === 'm1')?.entry.bodies ?? [],
      });
    expect(member.decision).to.equal(0);
    expect(member.servesRoundsTo(2)).to.equal(false);
  });

  for (const f of [1, 2, 3]) {
    const options = { n: 5 * f + 1, f, tolerate: 'lies' } as const;
    const liars = places(1, f);

    for (const lie of [-1000, 1000]) {
      it(`waits for f + 1 honest decisions after Byzantine members repeatedly claim to have decided ${lie} (f = ${f})`, () => {
        const late = new Member(0, options);
        for (const liar of [...liars, ...liars]) late.hear(liar, { decision: [lie] });
        for (const honest of places(f + 1, f + 1)) {
          expect(late.decision).to.equal(undefined);
          late.hear(honest, { decision: [5 + honest / 100] });
        }
        expect(late.decision).to.be.within(5, 5.5);
      });
    }

    it(`keeps sending round messages until enough honest members have decided for a late member to catch up (f = ${f})`, () => {
      const [early, late] = [new Member(0, options), new Member(5 * f, options)];
      for (const liar of liars) early.hear(liar, { decision: [5] });
      for (const honest of places(f + 1, 2 * f)) {
        expect(early.servesRoundsTo(5 * f), `before m${honest} decides`).to.equal(true);
        for (const member of [early, late]) member.hear(honest, { decision: [5] });
      }
      expect(early.servesRoundsTo(5 * f)).to.equal(false);
      for (const { to, entry } of early.outbox) if (to === idOf(5 * f)) late.hear(0, entry);
      expect(late.decision).to.equal(5);
    });

    it(`fails with ERR_MISMATCH only when more than f members have different options (f = ${f})`, () => {
      const member = new Member(0, options);
      for (const other of liars) member.hear(other, {}, 'other');
      expect(member.error).to.equal(null);
      member.hear(f + 1, {}, 'other');
      expect(errorCode(member.error)).to.equal('ERR_MISMATCH');
    });
  }

  // With Byzantine faults and a known range, values are sent by reliable broadcast. A round ends once the member has n
  // - f witnesses, which are members whose reported values it has also delivered.
  it('sends "ready", sends "report", and decides exactly when each step\'s quorum is reached (n = 7, f = 2)', () => {
    const member = new Member(0, { n: 7, f: 2, tolerate: 'lies', range: [0, 0.25] });
    const heard = places(0, 7).fill(0);
    const tell = (from: number, body: object): void =>
      member.hear(from, { at: heard[from]!++, bodies: [[0, { round: 0, value: 0, ...body }]] });
    const said = (text: string): boolean => JSON.stringify(member.outbox).includes(text);
    const needsAll = (count: number, body: object, isDone: () => boolean): void => {
      for (const from of places(1, count)) {
        expect(isDone(), `${JSON.stringify(body)} before m${from}`).to.equal(false);
        tell(from, body);
      }
      expect(isDone(), JSON.stringify(body)).to.equal(true);
    };
    // The member sends `ready` after it receives more than (n + f)/2 `echo` messages, or f + 1 `ready` messages.
    needsAll(5, { kind: 'echo', origin: 'n2' }, () => said('"ready","origin":"n2"'));
    needsAll(3, { kind: 'ready', origin: 'n3' }, () => said('"ready","origin":"n3"'));
    const ids = ['n2', 'n3', 'n4', 'n5', 'n6'];
    for (const origin of ids.slice(0, 4))
      for (const from of places(1, 4)) tell(from, { kind: 'ready', origin });
    // The member sends `report` once it has delivered n - f values. Delivering the last value takes 2f + 1 `ready`
    // messages, including its own.
    needsAll(4, { kind: 'ready', origin: 'n6' }, () => said('"report"'));
    // A sender doesn't count as a witness if its report is too short or lists a value that hasn't been delivered.
    tell(5, { kind: 'report', ids: ids.slice(1) });
    tell(6, { kind: 'report', ids: [...ids.slice(1), 'n7'] });
    needsAll(4, { kind: 'report', ids }, () => member.decision !== undefined);
  });

  it('ignores a decision with the wrong number of coordinates', () => {
    const member = new Member(0, { n: 4, f: 1, tolerate: 'crashes' });
    member.hear(1, { decision: [2, 2] });
    member.hear(2, { decision: [3] });
    expect(member.decision).to.equal(3);
  });

  it("asks every peer to retransmit while it's running rounds, but only undecided peers afterward", () => {
    const member = new Member(0, { n: 6, f: 1, tolerate: 'lies' });
    member.hear(1, { decision: [2] });
    expect(member.askAgain()).to.deep.equal(places(1, 5).map(idOf));
    for (const other of [2, 3]) member.hear(other, { decision: [2] });
    expect(member.askAgain()).to.deep.equal([4, 5].map(idOf));
  });

  it('stays open until every member has decided', () => {
    const member = new Member(0, { n: 4, f: 1, tolerate: 'crashes' });
    for (const other of places(1, 3)) {
      expect(member.isClosed).to.equal(false);
      member.hear(other, { decision: [2] });
    }
    expect(member.isClosed).to.equal(true);
  });
});
