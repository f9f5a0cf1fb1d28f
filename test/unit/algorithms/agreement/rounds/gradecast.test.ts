/** Tests the gradecast engine by feeding individual events to n1 in a two-node cluster. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { GradecastMessage } from '../../../../../pkg/algorithms/agreement/rounds/gradecast.ts';
import { agreementProcess } from '../../../../../pkg/algorithms/agreement/protocol.ts';
import { millis, nodeId } from '../../../../../pkg/core/ids.ts';
import { sends } from '../../../../support/bench.ts';
import { planOf } from '../../../../support/agreement/plans.ts';

const PLAN = planOf({ inputs: [0, 1], f: 0, rule: 'mean', model: 'sync-gradecast' });

/** Starts n1 and delivers these messages to it from n2. */
function afterHearing(...bodies: readonly GradecastMessage[]) {
  const node = agreementProcess(nodeId('n1'), PLAN);
  node.step({ kind: 'start' }, millis(0));
  const effects = bodies.flatMap((body) =>
    node.step({ kind: 'message', from: nodeId('n2'), body }, millis(0)),
  );
  return { node, sent: sends(effects).map(([, body]) => body) };
}

const cast = (round: number): GradecastMessage => ({ kind: 'cast', round, value: 1 });
const heard = (round: number): GradecastMessage => ({ kind: 'heard', round, quotes: [] });
const vote = (round: number): GradecastMessage => ({ kind: 'vote', round, quotes: [] });

describe('the gradecast engine', () => {
  it('buffers messages that arrive early for the next round', () => {
    const { sent } = afterHearing(cast(0), heard(0), heard(1), vote(0), cast(1));
    expect(sent.at(-1)).to.include({ kind: 'vote', round: 1 });
  });

  it("discards a round's votes when the round ends", () => {
    const { node } = afterHearing(cast(0), heard(0), vote(0));
    expect(node.view()).to.include({ round: 1 });
    expect(JSON.stringify(node.fingerprint())).to.not.include('vote');
  });
});
