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

/** Values that Byzantine nodes may send: either input, their midpoint, or an unrelated value. */
const LIES = [0, 1, 0.5, 7];

/**
 * Runs one round with an honest node for each value. The remaining nodes are Byzantine and send arbitrary votes.
 * Messages are delivered in random order.
 * @returns Each honest node's next value, or undefined if it doesn't finish the round.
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
    // Record only a node's first outcome, because that's the one it takes into the next round.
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

/**
 * The sets of values that honest nodes may hold after a round: 0, 1/2, or 1 alone, or two of these that are 1/2 apart.
 */
const HALVES = ['0', '0.5', '0,0.5', '0.5,1', '1'];

describe('EchoRound', () => {
  for (const { n, t } of SIZES) {
    it(`terminates, halves the spread, and preserves validity with n = ${n} and t = ${t}`, async () => {
      const seen = new Set<string>();
      await fc.assert(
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
      // Some runs must end exactly 1/2 apart, which shows that the contraction factor is tight even when t = 0.
      expect([...seen]).to.include.members(['0,0.5', '0.5,1']);
    });
  }

  it('can leave two honest nodes at 0 and 1 when n = 3t', () => {
    const kept = Array.from({ length: 300 }, (_, seed) =>
      play({ n: 3, t: 1, values: [0, 1], seed }).join(),
    );
    expect(kept).to.include('0,1');
  });

  it("echoes a value after t + 1 votes, sends ECHO2 once after n - t, and ignores votes over a sender's limit", () => {
    const [self, ...others] = idsOf(4);
    const [a, b, c] = others;
    if (self === undefined || a === undefined || b === undefined || c === undefined) return;
    const round = new EchoRound<number>({ self, n: 4, t: 1, key: String });
    // Until the round starts, the node records votes but sends nothing.
    expect(round.receive(a, echo(1))).to.deep.equal([]);
    expect(round.receive(b, echo(1))).to.deep.equal([]);
    expect(round.start(0)).to.deep.equal([echo(0), echo(1), echo2(1)]);
    expect(round.receive(a, echo(1))).to.equal(undefined);
    expect(round.receive(a, echo(0))).to.deep.equal([]);
    expect(round.receive(a, echo(5))).to.equal(undefined);
    expect(round.outcome).to.equal(undefined);
    // A second value reaches n - t votes, so the round ends with both values. ECHO2 isn't sent again.
    expect(round.receive(c, echo(0))).to.deep.equal([]);
    expect(round.outcome?.map(([, value]) => value)).to.deep.equal([1, 1, 1, 0, 0, 0]);
    // The node still accepts votes after it has an outcome. Once n - t ECHO2 votes arrive, the outcome narrows to one
    // value.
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
