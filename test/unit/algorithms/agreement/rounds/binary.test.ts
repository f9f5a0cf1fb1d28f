import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { EchoRound, type EchoVote } from '../../../../../pkg/algorithms/agreement/rounds/binary.ts';
import type { NodeId } from '../../../../../pkg/core/ids.ts';
import { Random } from '../../../../../pkg/core/random.ts';
import { idsOf } from '../../../../support/agreement/plans.ts';

interface Packet {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly said: EchoVote<number>;
}

const echo = (value: number): EchoVote<number> => ({ kind: 'echo', value });
const echo2 = (value: number): EchoVote<number> => ({ kind: 'echo2', value });

/** What liars may say: either of the two values, the middle, or something else. */
const LIES = [0, 1, 0.5, 7];

/**
 * One round among n - lying correct nodes with these values, while each liar says anything to anybody, in
 * any order of deliveries. @returns the next values; undefined for a node whose round does not end.
 */
function play(options: {
  readonly n: number;
  readonly t: number;
  readonly values: readonly number[];
  readonly seed: number;
}): (number | undefined)[] {
  const { n, t, values, seed } = options;
  const random = Random.fromSeed(seed);
  const ids = idsOf(n);
  const correct = ids.slice(0, values.length);
  const nodes = new Map(
    correct.map((self) => [self, new EchoRound<number>({ self, n, t, key: String })]),
  );
  const packets: Packet[] = [];
  const ends = new Map<NodeId, number>();
  const follow = (from: NodeId, says: readonly EchoVote<number>[]): void => {
    for (const said of says) {
      for (const to of correct) if (to !== from) packets.push({ from, to, said });
    }
    const outcome = nodes.get(from)?.outcome;
    // A node goes on with what it has as soon as it has it.
    if (outcome === undefined || ends.has(from)) return;
    const heard = outcome.map(([, value]) => value);
    ends.set(from, (Math.min(...heard) + Math.max(...heard)) / 2);
  };
  for (const from of ids.slice(values.length)) {
    for (const to of correct) {
      for (const value of random.shuffle(LIES).slice(0, 3)) {
        packets.push({ from, to, said: { kind: 'echo', value } });
        packets.push({ from, to, said: { kind: 'echo2', value } });
      }
    }
  }
  correct.forEach((self, index) => follow(self, nodes.get(self)?.start(values[index] ?? 0) ?? []));
  while (packets.length > 0) {
    const [packet] = packets.splice(random.integer(packets.length), 1);
    if (packet === undefined) break;
    follow(packet.to, nodes.get(packet.to)?.receive(packet.from, packet.said) ?? []);
  }
  return correct.map((id) => ends.get(id));
}

const SIZES = [
  { n: 3, t: 0 },
  { n: 4, t: 1 },
  { n: 7, t: 2 },
] as const;

/** Two of the neighbours 0, 1/2, 1 at most a half apart are left, whichever the values were. */
const HALVES = ['0', '0.5', '0,0.5', '0.5,1', '1'];

describe('EchoRound', () => {
  for (const { n, t } of SIZES) {
    it(`ends, halves the distance and invents nothing: n = ${n}, t = ${t}`, () => {
      const seen = new Set<string>();
      fc.assert(
        fc.property(
          fc.nat(),
          fc.array(fc.constantFrom(0, 1), { minLength: n - t, maxLength: n - t }),
          (seed, values) => {
            const next = play({ n, t, values, seed });
            const kinds = [...new Set(next)].toSorted((a = -1, b = -1) => a - b).join(',');
            seen.add(kinds);
            if (new Set(values).size === 1) return kinds === String(values[0]);
            return !next.includes(undefined) && HALVES.includes(kinds);
          },
        ),
        { numRuns: 400, seed: 1 },
      );
      // The factor 1/2 is attained, also without liars.
      expect([...seen]).to.include.members(['0,0.5', '0.5,1']);
    });
  }

  it('does not tolerate n = 3t: two correct nodes keep 0 and 1, or do not end', () => {
    const kept = Array.from({ length: 300 }, (_, seed) =>
      play({ n: 3, t: 1, values: [0, 1], seed }).join(),
    );
    expect(kept).to.include('0,1');
  });

  it('says ECHO at t + 1, ECHO2 once at n - t, and counts two ECHOes and one ECHO2 of a sender', () => {
    const [self, ...others] = idsOf(4);
    const [a, b, c] = others;
    if (self === undefined || a === undefined || b === undefined || c === undefined) return;
    const round = new EchoRound<number>({ self, n: 4, t: 1, key: String });
    // Before it begins it only listens.
    expect(round.receive(a, echo(1))).to.deep.equal([]);
    expect(round.receive(b, echo(1))).to.deep.equal([]);
    expect(round.start(0)).to.deep.equal([echo(0), echo(1), echo2(1)]);
    expect(round.receive(a, echo(1))).to.equal(undefined);
    expect(round.receive(a, echo(0))).to.deep.equal([]);
    expect(round.receive(a, echo(5))).to.equal(undefined);
    expect(round.outcome).to.equal(undefined);
    // The second value reaches n - t: the round ends with both, and ECHO2 is not said again.
    expect(round.receive(c, echo(0))).to.deep.equal([]);
    expect(round.outcome?.map(([, value]) => value)).to.deep.equal([1, 1, 1, 0, 0, 0]);
    // What comes later does not harm; n - t ECHO2 end it with one.
    expect(round.receive(a, echo2(1))).to.deep.equal([]);
    expect(round.receive(a, echo2(0))).to.equal(undefined);
    expect(round.receive(b, echo2(1))).to.deep.equal([]);
    expect(round.outcome).to.deep.equal([
      [self, 1],
      [a, 1],
      [b, 1],
    ]);
  });
});
