import { expect } from 'chai';
import { beforeEach, describe, it } from 'mocha';
import { ALL, Groups, LOCAL } from '../../../../pkg/services/groups/groups.ts';
import type { NodeInfo } from '../../../../pkg/services/node-info.ts';
import { expectMentions } from '../../../support/facts.ts';
import { captureLabError } from '../../../support/values.ts';
import { addressText } from '../../../../pkg/core/ip.ts';

/** Uses the port's last digit as the short ID, so that tests can easily cause collisions. */
const sidOf = ({ port }: NodeInfo): string => String(port % 10);

const [SELF, A, B, A2] = [1, 2, 3, 12].map((port) => ({ ip: '10.0.0.1', port })) as [
  NodeInfo,
  NodeInfo,
  NodeInfo,
  NodeInfo,
];

function collides(act: () => unknown): void {
  const error = captureLabError(act);
  expect(error.code).to.equal('ERR_SID_COLLISION');
  expectMentions(error.message, addressText(A), addressText(A2));
}

describe('Groups', () => {
  let groups: Groups;
  beforeEach(() => {
    groups = new Groups({ self: SELF, sidOf, keyOf: addressText });
  });
  it('starts with the local node in the "local" and "all" groups', () => {
    expect(groups.names).to.deep.equal([LOCAL, ALL]);
    expect([groups.get(LOCAL), groups.get(ALL)]).to.deep.equal([{ 1: SELF }, { 1: SELF }]);
  });

  it('rejects a short ID collision in add() or put(), even between two nodes passed to the same put()', () => {
    groups.put('g', { 2: A });
    collides(() => groups.add('g', A2));
    collides(() => groups.put('h', { 2: A2 }));
    collides(() => groups.put('h', { x: A2, 3: B }));
    expect(groups.names).to.deep.equal([LOCAL, ALL, 'g']);
    expect(groups.get('g')).to.deep.equal({ 2: A });
    expect(groups.get(ALL), 'nothing is put by halves').to.deep.equal({ 1: SELF, 2: A });
    groups.rem('g', '2');
    groups.rem(ALL, '2');
    collides(() => groups.put('h', { 2: A, y: A2 }));
    expect(groups.add('g', A2), 'once the other is gone').to.equal('2');
  });

  it("updates a node's metadata when the node is added again", () => {
    groups.put('g', { 2: A });
    expect(groups.add('g', { ...A, color: 'red' })).to.equal(undefined);
    expect(groups.get('g')['2']).to.deep.equal({ ...A, color: 'red' });
  });

  it('throws when getNonEmpty() is called for an empty or unknown group', () => {
    groups.put('g', {});
    const empty = captureLabError(() => groups.getNonEmpty('g'));
    expect(empty.code).to.equal('ERR_EMPTY_GROUP');
    expectMentions(empty.message, 'g');
    const none = captureLabError(() => groups.getNonEmpty('h'));
    expect(none.code).to.equal('ERR_NO_GROUP');
    expectMentions(none.message, 'h', 'local', 'all', 'g');
    groups.add('g', A);
    expect(groups.getNonEmpty('g')).to.deep.equal({ 2: A });
  });

  it("preserves a custom key passed to put(), and doesn't duplicate that node on a later add()", () => {
    groups.put('g', { boss: A });
    expect(groups.add('g', A)).to.equal(undefined);
    expect(groups.get('g')).to.deep.equal({ boss: A });
    expect(groups.rem('g', 'boss')).to.equal(A);
    expect(groups.add('g', A)).to.equal('2');
  });

  it('adds a node back to the "all" group when put() includes it in another group', () => {
    groups.put('g', { 2: A, 3: B });
    expect(groups.rem(ALL, '2')).to.equal(A);
    expect(groups.get('g'), 'each group for itself').to.deep.equal({ 2: A, 3: B });
    groups.put('g', { 2: A });
    expect(groups.get(ALL)).to.deep.equal({ 1: SELF, 2: A, 3: B });
  });

  it('restores a lost node, with its key and metadata, only to the groups that it belonged to', () => {
    const rich = { ...A, color: 'red' };
    groups.put('g', { boss: rich, 3: B });
    groups.put('h', { 3: B });
    const changed: string[] = [];
    groups.onChange((gid) => changed.push(gid));
    groups.markLost({ ip: A.ip, port: A.port });
    expect(groups.get('g')).to.deep.equal({ 3: B });
    expect(groups.get(ALL)).to.deep.equal({ 1: SELF, 3: B });
    expect(changed).to.deep.equal([ALL, 'g']);
    groups.restore({ ip: A.ip, port: A.port });
    groups.restore({ ip: A.ip, port: A.port });
    expect(groups.get('g')).to.deep.equal({ boss: rich, 3: B });
    expect(groups.get(ALL)).to.deep.equal({ 1: SELF, 2: rich, 3: B });
    expect(groups.get('h')).to.deep.equal({ 3: B });
    expect(changed).to.deep.equal([ALL, 'g', ALL, 'g']);
  });

  it("doesn't restore a node to a group that the user removed it from", () => {
    for (const unwant of [
      () => groups.rem('g', '2'),
      () => groups.put('g', { 3: B }),
      () => groups.del('g'),
    ]) {
      groups.put('g', { 2: A, 3: B });
      groups.markLost(A);
      unwant();
      groups.restore(A);
      expect(groups.has('g') ? groups.get('g') : {}).to.not.have.property('2');
      expect(groups.get(ALL)).to.have.property('2');
    }
    groups.put('g', { 2: A });
    groups.rem(ALL, '2');
    groups.markLost(A);
    groups.restore(A);
    expect(groups.get(ALL), 'it was taken out of "all" alone').to.not.have.property('2');
    expect(groups.get('g')).to.deep.equal({ 2: A });
    groups.put(ALL, { 1: SELF });
    groups.restore(B);
    expect(groups.get(ALL)).to.deep.equal({ 1: SELF });
    groups.add(ALL, B);
    groups.markLost(B);
    groups.restore(B);
    expect(groups.get(ALL)).to.deep.equal({ 1: SELF, 3: B });
  });

  it('refuses to restore a node whose short ID now belongs to another node', () => {
    groups.put('g', { 2: A });
    groups.markLost(A);
    groups.put('g', { 2: A2 });
    collides(() => groups.restore(A));
    expect(groups.get('g')).to.deep.equal({ 2: A2 });
    expect(groups.get(ALL)).to.deep.equal({ 1: SELF, 2: A2 });
  });

  it('copies the member maps that it accepts and returns', () => {
    const given: Record<string, NodeInfo> = { 2: A };
    const put = groups.put('g', given) as Record<string, NodeInfo>;
    for (const one of [given, put, groups.get('g') as Record<string, NodeInfo>]) delete one['2'];
    expect(groups.get('g')).to.deep.equal({ 2: A });
  });

  it('allows the "all" group to be replaced or extended but not deleted', () => {
    groups.put(ALL, { 2: A });
    expect(groups.get(ALL)).to.deep.equal({ 2: A });
    expect(groups.add(ALL, B)).to.equal('3');
    expect(() => groups.del(ALL))
      .to.throw()
      .with.property('code', 'ERR_RESERVED');
  });
});
