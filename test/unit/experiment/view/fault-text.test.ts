import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../pkg/core/ids.ts';
import type { Json } from '../../../../pkg/core/json.ts';
import { faultText } from '../../../../pkg/experiment/view/fault-text.ts';
import { COMMON_FAULTS } from '../../../support/experiments/repeated-faults.ts';
import { expectTold, tells } from '../../../support/facts.ts';
import { Timeline } from '../../../../pkg/trace/timeline.ts';
import { actionOf } from '../../../support/experiments/records.ts';

const text = (fields: Readonly<Record<string, Json>>, at = 2000): string | undefined =>
  faultText(
    { node: nodeId('n1'), seq: 1, at, kind: 'fault', turn: 'begin', ...fields },
    new Timeline(),
  );

describe('faultText', () => {
  it('has words for the begin and the end of every fault', () => {
    for (const kind of COMMON_FAULTS) {
      const fault = { action: actionOf(kind), nodes: ['n1'] };
      const [begins, ends] = [text(fault), text({ ...fault, turn: 'heal' })];
      for (const said of [begins, ends]) expectTold(said ?? '', 2000, 'n1');
      expect(ends, kind).to.not.equal(begins);
    }
  });

  it('says by how much a clock jumps', () => {
    expectTold(
      text({ action: { kind: 'clock', ms: -300 }, nodes: ['n1'] }) ?? '',
      'n1',
      'back',
      300,
    );
  });

  it('names a few nodes, counts many, and tells short times with two digits', () => {
    const action = { kind: 'burn' };
    const ids = Array.from({ length: 7 }, (_, i) => `n${i + 1}`);
    expectTold(text({ action, nodes: ids.slice(0, 2) }, 21) ?? '', '0.02', 'n1', 'n2');
    const many = text({ action, nodes: ids }) ?? '';
    expectTold(many, 2000, 7);
    expect(tells(many, 'n1')).to.equal(false);
  });

  it('is silent about what it cannot read', () => {
    for (const odd of [{}, { nodes: 7, action: 3 }, { nodes: ['n1'], action: { kind: 'x' } }]) {
      expect(text(odd)).to.equal(undefined);
    }
  });
});
