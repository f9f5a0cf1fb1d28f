import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { NodeId } from '../../../../pkg/core/ids.ts';
import { Random } from '../../../../pkg/core/random.ts';
import { ProbeOrder } from '../../../../pkg/algorithms/membership/probe-order.ts';
import { idOf } from '../../../support/gossip/membership.ts';

const IDS = Array.from({ length: 10 }, (_, index) => idOf(index + 1));

/** Creates a node's probe order, with ten peers by default. */
function lapOf(
  seed: number,
  ids: readonly NodeId[] = IDS,
): { readonly lap: ProbeOrder; readonly others: Set<NodeId> } {
  const others = new Set(ids);
  return { lap: new ProbeOrder(idOf(0), others, Random.fromSeed(seed)), others };
}

describe('ProbeOrder', () => {
  it('visits every member once per round, in a different order each round', () => {
    const { lap } = lapOf(1);
    const rounds = [0, 1, 2].map(() => IDS.map(() => lap.next()));
    for (const round of rounds) expect(new Set(round)).to.deep.equal(new Set(IDS));
    expect(new Set(rounds.map(String)).size).to.equal(3);
  });

  it('probes at most ten members of a large cluster, each equally often', () => {
    const { lap } = lapOf(
      1,
      Array.from({ length: 99 }, (_, index) => idOf(index + 1)),
    );
    const turns = new Map<unknown, number>();
    for (let i = 0; i < 1000; i++) {
      const id = lap.next();
      turns.set(id, (turns.get(id) ?? 0) + 1);
    }
    expect(turns.size).to.be.within(5, 10);
    expect(Math.max(...turns.values()) - Math.min(...turns.values())).to.be.at.most(1);
  });

  it("doesn't probe a newly added member until the next round", () => {
    const { lap, others } = lapOf(1, IDS.slice(1));
    const first = [lap.next()];
    others.add(idOf(1));
    while (first.length < 9) first.push(lap.next());
    expect(new Set(first)).to.deep.equal(new Set(IDS.slice(1)));
    expect(new Set(IDS.map(() => lap.next()))).to.deep.equal(new Set(IDS));
  });

  it('skips removed members, and returns undefined when none remain', () => {
    const ahead = lapOf(1).lap;
    const [first, gone] = [ahead.next(), ahead.next()];
    const { lap, others } = lapOf(1);
    expect(lap.next()).to.equal(first);
    others.delete(gone!);
    const seen = Array.from({ length: 17 }, () => lap.next());
    expect(new Set(seen)).to.deep.equal(new Set(others));
    others.clear();
    expect(lap.next()).to.equal(undefined);
  });

  it("moves the member passed to probeNext() to the front, and doesn't repeat it later in the round", () => {
    const { lap } = lapOf(1);
    const all = IDS.map(() => lap.next());
    lap.probeNext(all[0]!);
    expect(lap.next()).to.equal(all[0]);
    const { lap: again } = lapOf(1);
    expect(again.next()).to.equal(all[0]);
    again.probeNext(all[7]!);
    const rest = IDS.slice(1).map(() => again.next());
    expect(rest[0]).to.equal(all[7]);
    expect(new Set(rest).size).to.equal(9);
  });
});
