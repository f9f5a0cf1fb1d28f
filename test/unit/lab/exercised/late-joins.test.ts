import { expect } from 'chai';
import { describe, it } from 'mocha';
import { MASTER, millis } from '../../../../pkg/core/ids.ts';
import { lateJoinWarnings } from '../../../../pkg/lab/exercised/late-joins.ts';
import { Timeline } from '../../../../pkg/trace/timeline.ts';
import { expectMentions } from '../../../support/facts.ts';

/** n2 and n3 are due at 1 s, and n4 never joins. */
function warningsIf(n2: number, n3: number): readonly string[] {
  const nodes = ['n2', 'n3', 'n4'];
  const facts = [
    ...nodes.map((id) => ({ kind: 'absent', id, at: 0 })),
    { kind: 'fault', turn: 'begin', action: { kind: 'join' }, nodes, at: 1000 },
    { kind: 'joined', id: 'n2', at: n2 },
    { kind: 'joined', id: 'n3', at: n3 },
  ];
  return lateJoinWarnings(
    Timeline.of(facts.map((fact, seq) => ({ ...fact, node: MASTER, seq, at: millis(fact.at) }))),
  );
}

describe('the warning about late joins', () => {
  it("doesn't mention the usual time to start", () => {
    expect(warningsIf(1030, 1090)).to.deep.equal([]);
  });

  it('names the nodes that were much later, and by how much', () => {
    const [warning = ''] = warningsIf(1030, 1650);
    expectMentions(warning, 'n3', '650 ms', '--engine sim');
    expect(warning).to.not.match(/n2|n4/);
  });
});
