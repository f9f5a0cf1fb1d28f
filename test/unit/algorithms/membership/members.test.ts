import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import type { NodeId } from '../../../../pkg/core/ids.ts';
import { Random } from '../../../../pkg/core/random.ts';
import { MemberTable, type Member } from '../../../../pkg/algorithms/membership/members.ts';
import type { MemberState } from '../../../../pkg/algorithms/membership/claims.ts';
import { idOf } from '../../../support/gossip/membership.ts';

const member = (state: MemberState, incarnation = 1): Member => ({
  state,
  incarnation,
  info: {},
  since: 0,
});

const record = fc.tuple(
  fc.integer({ min: 1, max: 6 }),
  fc.constantFrom<MemberState>('alive', 'suspect', 'dead', 'left'),
  fc.integer({ min: 0, max: 3 }),
);

describe('MemberTable', () => {
  it('computes its checksum only from live members and their incarnations', async () => {
    await fc.assert(
      fc.property(fc.array(record, { maxLength: 30 }), (records) => {
        const members = new MemberTable(idOf(0), member('alive'));
        for (const [index, state, incarnation] of records) {
          members.put(idOf(index), member(state, incarnation));
        }
        const fresh = new MemberTable(idOf(0), member('alive'));
        for (const id of members.ids.toReversed()) {
          const known = members.get(id)!;
          if (known.state === 'suspect') fresh.put(id, member('alive', known.incarnation));
          else if (known.state === 'alive') fresh.put(id, known);
        }
        expect(fresh.checksum).to.equal(members.checksum);
        expect(new Set(fresh.living)).to.deep.equal(new Set(members.living));
      }),
    );
  });

  it('has a different checksum when a member or an incarnation differs', () => {
    const checksums = [
      [1, 1],
      [1, 2],
      [2, 1],
      [11, 1],
    ].map(([index, incarnation]) => {
      const members = new MemberTable(idOf(0), member('alive'));
      members.put(idOf(index!), member('alive', incarnation));
      return members.checksum;
    });
    expect(new Set(checksums).size).to.equal(4);
  });

  it('lists live and departed members separately, and excludes the local node from both', () => {
    const members = new MemberTable(idOf(0), member('alive'));
    members.put(idOf(1), member('suspect'));
    members.put(idOf(2), member('dead'));
    members.put(idOf(3), member('left'));
    expect([[...members.living], [...members.gone]]).to.deep.equal([[idOf(1)], [idOf(2), idOf(3)]]);
    members.put(idOf(2), member('alive', 2));
    members.delete(idOf(3));
    expect([[...members.living], [...members.gone]]).to.deep.equal([[idOf(1), idOf(2)], []]);
    expect(members.own.state).to.equal('alive');
  });

  it('samples from members that have contacted this node, and adds others only when there are too few', () => {
    const members = new MemberTable(idOf(0), member('alive'));
    for (let index = 1; index <= 9; index++) members.put(idOf(index), member('alive'));
    const drawn = (count: number, except?: NodeId): ReadonlySet<NodeId> =>
      new Set(
        Array.from({ length: 100 }, (_, seed) =>
          members.sample(count, Random.fromSeed(seed), except),
        ).flat(),
      );
    expect(drawn(2).size).to.equal(9);
    for (const index of [1, 2, 3, 10]) members.markContact(idOf(index));
    expect(drawn(2)).to.deep.equal(new Set([idOf(1), idOf(2), idOf(3)]));
    expect(drawn(2, idOf(3))).to.deep.equal(new Set([idOf(1), idOf(2)]));
    for (let seed = 0; seed < 10; seed++) {
      const some = members.sample(3, Random.fromSeed(seed), idOf(3));
      expect(some)
        .to.have.length(3)
        .and.include.members([idOf(1), idOf(2)]);
    }
    expect(drawn(3, idOf(3)).size).to.equal(8);
    // A member stays in `contacts` when its incarnation changes. Once it's declared dead, it's removed, and coming back
    // to life doesn't restore it.
    members.put(idOf(1), member('alive', 2));
    members.put(idOf(2), member('dead'));
    members.put(idOf(2), member('alive', 2));
    expect(new Set(members.contacts)).to.deep.equal(new Set([idOf(1), idOf(3)]));
  });
});
