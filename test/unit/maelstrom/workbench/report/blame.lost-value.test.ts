import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { BigJson } from '../../../../../pkg/maelstrom/json.ts';
import type { OperationHistory } from '../../../../../pkg/maelstrom/workbench/history.ts';
import {
  call,
  expectEvidence,
  linesFor,
  afterFirstSentence,
} from '../../../../support/maelstrom/blame.ts';
import { expectMentions, textMentions } from '../../../../support/facts.ts';
import { historyOf } from '../../../../support/maelstrom/histories.ts';
import { message, type Sent } from '../../../../support/maelstrom/journals.ts';

function broadcastOf17(readAtN1: BigJson): OperationHistory {
  return historyOf([
    ...call('n0', 'broadcast', [100, 102], [17, 17]),
    ...call('n0', 'read', [900, 901], [null, [17]], { final: true }),
    ...call('n1', 'read', [910, 911], [null, readAtN1], { final: true }),
  ]);
}

/**
 * Returns the explanation for a run, after prepending traffic that delivers the values 1 and 2. From that traffic,
 * blame() infers that the fields `broadcast.message` and `gossip.values` carry broadcast values.
 */
function explain(history: OperationHistory, messages: readonly Sent[]): readonly string[] {
  const learning = [
    ...call('n0', 'broadcast', [10, 11], [1, 1]),
    ...call('n0', 'broadcast', [12, 13], [2, 2]),
    ...call('n3', 'read', [30, 31], [null, [1, 2]]),
  ];
  const withOldValues = history.map(({ time, ...op }) => ({
    ...op,
    ms: time / 1e6,
    value: op.f === 'read' && Array.isArray(op.value) ? [1, 2, ...op.value] : op.value,
  }));
  const lessons = ['n1', 'n2', 'n3'].flatMap((node) => [
    message(20, 'n0', node, { type: 'broadcast', message: 1 }),
    message(20, 'n0', node, { type: 'gossip', values: [2] }),
    message(20, 'n0', node, { type: 'alive', round: 1 + Number(node === 'n1') }),
  ]);
  return linesFor('broadcast', {
    history: historyOf([...learning, ...withOldValues]),
    messages: [...lessons, ...messages],
  });
}

describe('the explanation of a lost broadcast value', () => {
  const history = broadcastOf17([]);
  const given = message(100, 'c9', 'n0', { type: 'broadcast', message: 17, msg_id: 1 });
  const BROADCAST = '{"message":17}';

  it('states which value was lost, which node acknowledged it and when, and which node is missing it', () => {
    const [sentence = ''] = linesFor('broadcast', { history, messages: [given] });
    expectMentions(
      sentence.slice(0, sentence.indexOf(afterFirstSentence(sentence))),
      17,
      'n0',
      0.102,
      'n1',
    );
  });

  it('names the message that was dropped and never retransmitted', () => {
    const lost = message(101, 'n0', 'n1', { type: 'broadcast', message: 17 }, { lost: 105 });
    const [sentence, ...evidence] = explain(history, [given, lost]);
    expectMentions(afterFirstSentence(sentence), 'n0', 'n1', 'broadcast', BROADCAST);
    expectEvidence(evidence, 0.101, 'n0', 'n1', 'broadcast', BROADCAST, 0.105);
    expectEvidence(evidence, 0.911, 'n1', 'read', '[1,2]');
  });

  it('ignores a heartbeat whose round number happens to equal the lost value', () => {
    const lost = message(101, 'n0', 'n1', { type: 'broadcast', message: 17 }, { lost: 105 });
    const heartbeat = message(200, 'n2', 'n1', { type: 'alive', round: 17 });
    const lines = explain(history, [given, lost, heartbeat]);
    expectMentions(afterFirstSentence(lines[0]), 'n0', 'n1', BROADCAST);
    expect(lines.join()).to.not.include('alive');
  });

  it("doesn't blame a message when the history doesn't reveal which message types carry values", () => {
    const heartbeat = message(200, 'n2', 'n1', { type: 'alive', round: 17 });
    const [sentence] = linesFor('broadcast', { history, messages: [given, heartbeat] });
    expect(afterFirstSentence(sentence)).to.not.match(/n\d/);
  });

  it('doesn\'t blame a message when nodes send values in an encoded form, such as the range "1-2"', () => {
    const learned = historyOf([
      ...call('n0', 'broadcast', [10, 11], [1, 1]),
      ...call('n0', 'broadcast', [12, 13], [2, 2]),
      ...call('n0', 'broadcast', [100, 102], [17, 17]),
      ...call('n1', 'read', [910, 911], [null, [1, 2]], { final: true }),
    ]);
    const messages = [
      message(20, 'n0', 'n1', { type: 'gossip', range: '1-2' }),
      ...[1, 17].map((round) => message(200, 'n0', 'n1', { type: 'alive', round })),
    ];
    expect(
      afterFirstSentence(linesFor('broadcast', { history: learned, messages })[0]),
    ).to.not.match(/n\d/);
  });

  it('ignores a read that finished before the value was broadcast', () => {
    const early = historyOf([
      ...call('n2', 'read', [50, 51], [null, []]),
      ...call('n0', 'broadcast', [100, 102], [17, 17]),
      ...call('n1', 'read', [910, 911], [null, []], { final: true }),
    ]);
    const text = linesFor('broadcast', { history: early }).join();
    expect(text).to.include('n1').and.not.include('n2');
  });

  it('lists the nodes that had the value when it was never sent to the affected node', () => {
    const other = message(101, 'n0', 'n2', { type: 'gossip', values: [3, 17] });
    const [sentence] = explain(history, [given, other]);
    expectMentions(afterFirstSentence(sentence), 'n1', 'n0', 'n2');
    expect(afterFirstSentence(sentence)).to.not.include(BROADCAST);
  });

  it('focuses on the recipient of a dropped message when several nodes are missing the value', () => {
    const three = historyOf([
      ...call('n0', 'broadcast', [100, 102], [17, 17]),
      ...call('n1', 'read', [910, 911], [null, []], { final: true }),
      ...call('n2', 'read', [910, 911], [null, []], { final: true }),
    ]);
    const lost = message(101, 'n0', 'n2', { type: 'broadcast', message: 17 }, { lost: 105 });
    const [sentence] = explain(three, [given, lost]);
    expectMentions(sentence ?? '', 'n1');
    expectMentions(afterFirstSentence(sentence), 'n2', BROADCAST);
    expect(textMentions(afterFirstSentence(sentence), 'n1')).to.equal(false);
  });

  it('blames the node that acknowledged the value when that node is also missing it', () => {
    const dropped = historyOf([
      ...call('n1', 'broadcast', [100, 102], [17, 17]),
      ...call('n0', 'read', [910, 911], [null, []], { final: true }),
      ...call('n1', 'read', [910, 911], [null, []], { final: true }),
    ]);
    const [sentence] = linesFor('broadcast', { history: dropped, messages: [] });
    expectMentions(sentence ?? '', 'n0', 'n1');
    expectMentions(afterFirstSentence(sentence), 'n1');
    expect(textMentions(afterFirstSentence(sentence), 'n0')).to.equal(false);
  });

  it("blames a node that received the value but didn't keep it, ignoring a msg_id that equals the value", () => {
    const told = message(200, 'n2', 'n1', { type: 'gossip', values: [17], msg_id: 5 });
    const id = message(150, 'n0', 'n1', { type: 'gossip', values: [4], msg_id: 17 });
    const [sentence] = explain(history, [given, id, told]);
    expectMentions(afterFirstSentence(sentence), 'n1', 'n2', 0.201);
  });

  it("points out when the value arrived after the node's last read started", () => {
    const late = message(915, 'n2', 'n1', { type: 'gossip', values: [17] });
    const [sentence] = explain(history, [given, late]);
    expectMentions(afterFirstSentence(sentence), 'n1', 'n2', 0.916, 0.91);
  });

  it("reports a node's last read that included the value, and any crash after that read", () => {
    const before = historyOf([
      ...call('n0', 'broadcast', [100, 102], [17, 17]),
      ...call('n1', 'read', [300, 301], [null, [17]]),
      ...call('n1', 'read', [910, 911], [null, []], { final: true }),
    ]);
    const [sentence] = linesFor('broadcast', { history: before, messages: [given] });
    expectMentions(afterFirstSentence(sentence), 'n1', 0.301);
    const killed = historyOf([
      ...before.slice(0, 4).map(({ time, ...op }) => ({ ...op, ms: time / 1e6 })),
      { process: 'nemesis', type: 'info', f: 'start-kill', value: ['one', ['n1']], ms: 500 },
      ...before.slice(4).map(({ time, ...op }) => ({ ...op, ms: time / 1e6 })),
    ]);
    const [again] = linesFor('broadcast', { history: killed, messages: [given] });
    expectMentions(afterFirstSentence(again), 'n1', 0.301, 0.5);
  });
});
