import { expect } from 'chai';
import { describe, it } from 'mocha';
import { MASTER, nodeId } from '../../../../pkg/core/ids.ts';
import type { Json } from '../../../../pkg/core/json.ts';
import { faultText } from '../../../../pkg/experiment/view/fault-text.ts';
import { COMMON_FAULTS } from '../../../support/experiments/repeated-faults.ts';
import { expectMentions, textMentions } from '../../../support/facts.ts';
import { Timeline } from '../../../../pkg/trace/timeline.ts';
import { actionOf } from '../../../support/experiments/records.ts';

const text = (fields: Readonly<Record<string, Json>>, at = 2000): string | undefined =>
  faultText(
    { node: nodeId('n1'), seq: 1, at, kind: 'fault', turn: 'begin', ...fields },
    new Timeline(),
  );

/**
 * Returns the progress lines for the given faults on n1. When a `restart` fault ends, the node comes back immediately.
 */
function linesOf(
  ...faults: (readonly [kind: Parameters<typeof actionOf>[0], from: number, to: number])[]
): string[] {
  const timeline = new Timeline();
  const turns = faults.flatMap(([kind, from, to], entry) => {
    const fault = {
      node: MASTER,
      seq: 0,
      kind: 'fault',
      action: actionOf(kind),
      nodes: ['n1'],
      entry,
    };
    return [
      { ...fault, turn: 'begin', at: from },
      { ...fault, turn: 'heal', at: to },
    ];
  });
  return turns
    .toSorted((a, b) => a.at - b.at)
    .flatMap((record) => {
      timeline.observe(record);
      const line = faultText(record, timeline);
      if (record.turn === 'heal' && timeline.isRestarting(nodeId('n1')))
        timeline.observe({ node: MASTER, seq: 0, at: record.at, kind: 'back', id: 'n1' });
      return line ?? [];
    });
}

describe('faultText', () => {
  it('reports one crash and one restart when restarts overlap', () => {
    const lines = linesOf(['restart', 400, 600], ['restart', 450, 500]);
    expect(lines.map((line) => parseFloat(line))).to.deep.equal([0.4, 0.5]);
  });

  it("doesn't report the end of a pause if the node was restarted during the pause", () => {
    const lines = linesOf(['pause', 650, 950], ['restart', 700, 720]);
    expect(lines.map((line) => parseFloat(line))).to.deep.equal([0.65, 0.7, 0.72]);
  });

  it('describes the start and the end of each common fault differently', () => {
    for (const kind of COMMON_FAULTS) {
      const [begins, ends] = linesOf([kind, 2000, 3000]);
      expectMentions(begins ?? '', 2000, 'n1');
      // A crash is permanent, so it has no end line to check.
      if (kind !== 'crash') expectMentions(ends ?? '', 3000, 'n1');
      expect(ends?.split(': ')[1], kind).to.not.equal(begins?.split(': ')[1]);
    }
  });

  it('reports the size and direction of a clock jump', () => {
    expectMentions(
      text({ action: { kind: 'clock', ms: -300 }, nodes: ['n1'] }) ?? '',
      'n1',
      'back',
      300,
    );
  });

  it('lists a few nodes by name, shows a count for many, and prints short times with two decimals', () => {
    const action = { kind: 'burn' };
    const ids = Array.from({ length: 7 }, (_, i) => `n${i + 1}`);
    expectMentions(text({ action, nodes: ids.slice(0, 2) }, 21) ?? '', '0.02', 'n1', 'n2');
    const many = text({ action, nodes: ids }) ?? '';
    expectMentions(many, 2000, 7);
    expect(textMentions(many, 'n1')).to.equal(false);
  });

  it('returns undefined for a malformed record', () => {
    for (const odd of [{}, { nodes: 7, action: 3 }, { nodes: ['n1'], action: { kind: 'x' } }]) {
      expect(text(odd)).to.equal(undefined);
    }
  });
});
