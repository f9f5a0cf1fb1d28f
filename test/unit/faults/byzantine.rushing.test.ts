/** Tests the send timing of a rushing Byzantine node, which waits to see the honest values before it sends its own. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import type { Event } from '../../../pkg/core/process.ts';
import {
  CORRECT,
  NOW,
  START,
  receiveValueEvent,
  wrapAsByzantine,
  scripted,
  sends,
  toAll,
  type Effects,
  type Message,
} from '../../support/agreement/lying-node.ts';

describe('a rushing Byzantine node', () => {
  it('sends only after it has heard from every honest node in the round', () => {
    const node = wrapAsByzantine(scripted(toAll(0, 0.5)), { rush: 'in-round' });
    expect(node.step(START, NOW)).to.deep.equal([]);
    expect(node.step(receiveValueEvent('n1', 0, 0), NOW)).to.deep.equal([]);
    expect(node.step(receiveValueEvent('n2', 0, 0.4), NOW)).to.deep.equal([]);
    const last = node.step(receiveValueEvent('n3', 0, 1), NOW);
    expect(sends(last)).to.deep.equal(['n1 r0 0', 'n2 r0 0', 'n3 r0 1']);
    expect(node.step(receiveValueEvent('n3', 0, 1), NOW)).to.deep.equal([]);
  });

  it('stops waiting for a node that sends a value for a later round, but not for an earlier round', () => {
    const node = wrapAsByzantine(scripted(toAll(1, 0.5)), { rush: 'in-round' });
    node.step(START, NOW);
    node.step(receiveValueEvent('n1', 1, 0), NOW);
    node.step(receiveValueEvent('n2', 2, 0.4), NOW);
    expect(sends(node.step(receiveValueEvent('n3', 0, 7), NOW))).to.deep.equal([]);
    expect(sends(node.step(receiveValueEvent('n3', 1, 1), NOW))).to.have.length(3);
  });

  it('sends in the same step, after any "emit" effects, if it has already heard from every honest node', () => {
    const fact = { kind: 'round', round: 0 };
    const answer: Effects = [...toAll(0, 0.5), { kind: 'emit', fact }];
    const node = wrapAsByzantine(scripted([], [], [], answer), { rush: 'in-round' });
    for (const from of CORRECT) node.step(receiveValueEvent(from, 0, 1), NOW);
    const effects = node.step(START, NOW);
    expect(effects.map(({ kind }) => kind)).to.deep.equal(['emit', 'send', 'send', 'send']);
  });

  it('stops waiting when the wrapped process starts the next round', () => {
    const node = wrapAsByzantine(scripted(toAll(0, 0.5), [], toAll(1, 0.5)), { rush: 'in-round' });
    node.step(START, NOW);
    node.step(receiveValueEvent('n1', 0, 3), NOW);
    const moved = node.step({ kind: 'timer', timer: 'round' }, NOW);
    expect(sends(moved)).to.deep.equal(['n1 r0 3', 'n2 r0 0.5', 'n3 r0 0.5']);
  });

  it('stops waiting for a node that missed a round, until that node sends again', () => {
    const rounds = [toAll(0, 0.5), [], toAll(1, 0.5), [], [], toAll(2, 0.5)];
    const node = wrapAsByzantine(scripted(...rounds), { rush: 'in-round' });
    node.step(START, NOW);
    node.step(receiveValueEvent('n1', 0, 3), NOW);
    node.step({ kind: 'timer', timer: 'round' }, NOW);
    // n2 and n3 missed round 0, so the Byzantine node assumes that they crashed and waits only for n1.
    const second = sends(node.step(receiveValueEvent('n1', 1, 1), NOW));
    expect(second).to.deep.equal(['n1 r1 1', 'n2 r1 0.5', 'n3 r1 0.5']);
    node.step(receiveValueEvent('n2', 1, 2), NOW);
    expect(node.step({ kind: 'timer', timer: 'round' }, NOW)).to.deep.equal([]);
    expect(sends(node.step(receiveValueEvent('n1', 2, 1), NOW))).to.deep.equal([]);
    const third = sends(node.step(receiveValueEvent('n2', 2, 4), NOW));
    expect(third).to.deep.equal(['n1 r2 1', 'n2 r2 4', 'n3 r2 0.5']);
  });

  it('sends halfway through the round, even if some values are missing', () => {
    const timer = { kind: 'setTimer', timer: 'round', afterMs: millis(100) } as const;
    const node = wrapAsByzantine(scripted([...toAll(0, 0.5), timer], [], []), { rush: 'in-round' });
    const own = { kind: 'setTimer', timer: 'liar-latest', afterMs: millis(50) };
    expect(node.step(START, NOW)).to.deep.equal([timer, own]);
    node.step(receiveValueEvent('n1', 0, 0), NOW);
    node.step(receiveValueEvent('n2', 0, 1), NOW);
    const late = node.step({ kind: 'timer', timer: 'liar-latest' }, NOW);
    expect(sends(late)).to.deep.equal(['n1 r0 0', 'n2 r0 1', 'n3 r0 0.5']);
  });

  it('waits up to two rounds with "rush: last", and then stops waiting for silent nodes', () => {
    const rounds = [toAll(0, 0.5), [], [], toAll(1, 0.5), [], [], toAll(2, 0.5)];
    const node = wrapAsByzantine(scripted(...rounds), { rush: 'last' });
    const all: Event<Message>[] = [
      START,
      receiveValueEvent('n1', 0, 0),
      receiveValueEvent('n2', 0, 1),
      START,
      receiveValueEvent('n1', 1, 0),
      receiveValueEvent('n2', 1, 1),
    ];
    for (const event of all) expect(node.step(event, NOW)).to.deep.equal([]);
    // n3 has been silent for two rounds, so the Byzantine node assumes that it crashed and releases the held messages.
    expect(sends(node.step(START, NOW))).to.deep.equal([
      'n1 r0 0',
      'n2 r0 1',
      'n3 r0 0.5',
      'n1 r1 0',
      'n2 r1 1',
      'n3 r1 0.5',
    ]);
    expect(node.step(receiveValueEvent('n1', 2, 0), NOW)).to.deep.equal([]);
    expect(sends(node.step(receiveValueEvent('n2', 2, 1), NOW))).to.have.length(3);
  });
});
