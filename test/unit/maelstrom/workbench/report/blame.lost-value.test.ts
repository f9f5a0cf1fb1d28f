import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { BigJson } from '../../../../../pkg/maelstrom/json.ts';
import type { OperationHistory } from '../../../../../pkg/maelstrom/workbench/history.ts';
import { call, expectEvidence, linesFor, storyOf } from '../../../../support/maelstrom/blame.ts';
import { expectTold, tells } from '../../../../support/facts.ts';
import { historyOf } from '../../../../support/maelstrom/histories.ts';
import { message } from '../../../../support/maelstrom/journals.ts';

function broadcastOf17(readAtN1: BigJson): OperationHistory {
  return historyOf([
    ...call('n0', 'broadcast', [100, 102], [17, 17]),
    ...call('n0', 'read', [900, 901], [null, [17]], { final: true }),
    ...call('n1', 'read', [910, 911], [null, readAtN1], { final: true }),
  ]);
}

describe('blame of a lost value', () => {
  const history = broadcastOf17([]);
  const given = message(100, 'c9', 'n0', { type: 'broadcast', message: 17, msg_id: 1 });
  const BROADCAST = '{"message":17}';

  it('names the value, who acknowledged it and when, and who lacks it', () => {
    const [sentence = ''] = linesFor('broadcast', { history, messages: [given] });
    expectTold(sentence.slice(0, sentence.indexOf(storyOf(sentence))), 17, 'n0', 0.102, 'n1');
  });

  it('names the message that was lost and never sent again', () => {
    const lost = message(101, 'n0', 'n1', { type: 'broadcast', message: 17 }, { lost: 105 });
    const [sentence, ...evidence] = linesFor('broadcast', { history, messages: [given, lost] });
    expectTold(storyOf(sentence), 'n0', 'n1', 'broadcast', BROADCAST);
    expectEvidence(evidence, 0.101, 'n0', 'n1', 'broadcast', BROADCAST, 0.105);
    expectEvidence(evidence, 0.911, 'n1', 'read', '[]');
  });

  it('says that nobody sent it', () => {
    const other = message(101, 'n0', 'n2', { type: 'gossip', values: [3, 17] });
    const [sentence] = linesFor('broadcast', { history, messages: [given, other] });
    expectTold(storyOf(sentence), 'n1', 'n0', 'n2');
    expect(storyOf(sentence)).to.not.include(BROADCAST);
  });

  it('looks first at the node to which a message was lost', () => {
    const three = historyOf([
      ...call('n0', 'broadcast', [100, 102], [17, 17]),
      ...call('n1', 'read', [910, 911], [null, []], { final: true }),
      ...call('n2', 'read', [910, 911], [null, []], { final: true }),
    ]);
    const lost = message(101, 'n0', 'n2', { type: 'broadcast', message: 17 }, { lost: 105 });
    const [sentence] = linesFor('broadcast', { history: three, messages: [given, lost] });
    expectTold(sentence ?? '', 'n1');
    expectTold(storyOf(sentence), 'n2', BROADCAST);
    expect(tells(storyOf(sentence), 'n1')).to.equal(false);
  });

  it('says that the node which was given it did not keep it, before it asks who passed it on', () => {
    const dropped = historyOf([
      ...call('n1', 'broadcast', [100, 102], [17, 17]),
      ...call('n0', 'read', [910, 911], [null, []], { final: true }),
      ...call('n1', 'read', [910, 911], [null, []], { final: true }),
    ]);
    const [sentence] = linesFor('broadcast', { history: dropped, messages: [] });
    expectTold(sentence ?? '', 'n0', 'n1');
    expectTold(storyOf(sentence), 'n1');
    expect(tells(storyOf(sentence), 'n0')).to.equal(false);
  });

  it('says that the node was told and did not keep it, and is not fooled by message ids', () => {
    const told = message(200, 'n2', 'n1', { type: 'gossip', values: [17], msg_id: 5 });
    const id = message(150, 'n0', 'n1', { type: 'gossip', values: [4], msg_id: 17 });
    const [sentence] = linesFor('broadcast', { history, messages: [given, id, told] });
    expectTold(storyOf(sentence), 'n1', 'n2', 0.201);
  });

  it('does not blame a node for a value that came after its last read had begun', () => {
    const late = message(915, 'n2', 'n1', { type: 'gossip', values: [17] });
    const [sentence] = linesFor('broadcast', { history, messages: [given, late] });
    expectTold(storyOf(sentence), 'n1', 'n2', 0.916, 0.91);
  });

  it('says that a node had it and forgot it', () => {
    const before = historyOf([
      ...call('n0', 'broadcast', [100, 102], [17, 17]),
      ...call('n1', 'read', [300, 301], [null, [17]]),
      ...call('n1', 'read', [910, 911], [null, []], { final: true }),
    ]);
    const [sentence] = linesFor('broadcast', { history: before, messages: [given] });
    expectTold(storyOf(sentence), 'n1', 0.301);
    const killed = historyOf([
      ...before.slice(0, 4).map(({ time, ...op }) => ({ ...op, ms: time / 1e6 })),
      { process: 'nemesis', type: 'info', f: 'start-kill', value: ['one', ['n1']], ms: 500 },
      ...before.slice(4).map(({ time, ...op }) => ({ ...op, ms: time / 1e6 })),
    ]);
    const [again] = linesFor('broadcast', { history: killed, messages: [given] });
    expectTold(storyOf(again), 'n1', 0.301, 0.5);
  });
});
