import { expect } from 'chai';
import { describe, it } from 'mocha';
import { GossipProgress } from '../../../../../pkg/kinds/gossip/view/progress.ts';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import type { RunEvent } from '../../../../../pkg/experiment/run-event.ts';
import { gossipConfig, SMALL_GOSSIP } from '../../../../support/experiments/config.ts';
import {
  ending,
  expectLines,
  record,
  startUp,
} from '../../../../support/experiments/run-events.ts';
import { actionOf, averageOf } from '../../../../support/experiments/records.ts';

/** The progress of a run with four nodes after these events. */
function known(...events: readonly RunEvent[]): GossipProgress {
  const progress = new GossipProgress(gossipConfig({ file: 'x.yaml', text: SMALL_GOSSIP }));
  for (const event of events) progress.observe(event);
  return progress;
}

const heard = (id: string, ...nodes: readonly string[]): RunEvent[] =>
  nodes.flatMap((node) => record(node, 'deliver', { id, from: 'n1', hops: 1 }));

/** Returns events in which each observer marks the node `id` with the given membership state. */
const saw = (state: string, id: string, ...observers: readonly string[]): RunEvent[] =>
  observers.flatMap((node) => record(node, 'member', { id, state, incarnation: 0 }));

const N4 = nodeId('n4');

const cycle = (number: number, ...values: number[]) =>
  values.flatMap((value, index) => record(`n${index + 1}`, 'average', averageOf(number, value)));

describe('GossipProgress', () => {
  it("tracks a run's phase and the number of joined and connected nodes", () => {
    expect(known()).to.deep.include({ of: 4, joined: 0, connected: 0, phase: 'starting' });
    expect(known(...startUp(4).slice(0, 3))).to.deep.include({ joined: 2, phase: 'starting' });
    expect(known(...startUp(4))).to.deep.include({ joined: 4, connected: 4, phase: 'running' });
    expect(known(ending('x'))).to.deep.include({ phase: 'ending', cause: 'x' });
  });

  it('counts published rumors, deliveries, and rumors that reached every node', () => {
    const some = known(
      ...record('n1', 'publish', { id: 'n1:1' }),
      ...record('n2', 'publish', { id: 'n2:1' }),
      ...heard('n1:1', 'n2', 'n3', 'n4'),
      ...heard('n2:1', 'n1', 'n4'),
    );
    expect(some).to.deep.include({ published: 2, deliveries: 5, everywhere: 1 });
  });

  it('reports the spread of the estimates in the latest cycle that every node has finished', () => {
    expect(known(...cycle(0, 1, 5)).range).to.equal(undefined);
    const first = cycle(0, 1, 5, 2, 3);
    expect(known(...first, ...cycle(1, 3, 3))).to.deep.include({ cycle: 0, range: 4 });
    expect(known(...first, ...cycle(1, 3, 3, 2, 3))).to.deep.include({ cycle: 1, range: 1 });
  });

  it('counts how many live peers consider a node alive, suspect, or dead', () => {
    expect(known().tallyOf(N4)).to.equal(undefined);
    const progress = known(
      ...saw('alive', 'n4', 'n1', 'n2', 'n3'),
      ...saw('dead', 'n4', 'n4'),
      ...saw('suspect', 'n4', 'n2'),
      ...saw('left', 'n4', 'n3'),
    );
    expect(progress.tallyOf(N4)).to.deep.equal({ alive: 1, suspect: 1, dead: 1 });
    progress.observe(record('master', 'gone', { id: 'n1', planned: true, cause: 'x' })[0]!);
    expect(progress.tallyOf(N4)).to.deep.equal({ alive: 0, suspect: 1, dead: 1 });
    progress.observe(record('master', 'back', { id: 'n1' })[0]!);
    expect(progress.tallyOf(N4)).to.deep.equal({ alive: 1, suspect: 1, dead: 1 });
  });

  it('reports once when all peers declare a node dead, and once when all readmit it', () => {
    const { events } = known(
      ...saw('alive', 'n4', 'n1', 'n2', 'n3'),
      ...saw('dead', 'n4', 'n1', 'n2'),
      ...saw('dead', 'n4', 'n3', 'n3'),
      ...saw('alive', 'n4', 'n1', 'n2'),
      ...saw('alive', 'n4', 'n3', 'n1'),
    );
    expectLines(events, ['n4', 'dead'], ['n4', 'dead']);
    expect(events[0]).to.not.equal(events[1]);
  });

  it('reports crashes, restarts, and scheduled faults', () => {
    const partition = { action: actionOf('partition'), nodes: ['n1', 'n2'] };
    // n3 has crashed by the time this fault starts, so the event should count only seven of these eight nodes.
    const ids = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6', 'n7', 'n8'];
    const many = { action: { kind: 'burn' }, nodes: ids };
    const { events } = known(
      ...record('n3', 'crash', { afterSends: 1 }),
      ...record('master', 'gone', { id: 'n3', planned: true, cause: 'x' }),
      ...record('master', 'gone', { id: 'n4', planned: false, cause: 'x' }),
      ...record('master', 'back', { id: 'n4' }),
      ...record('master', 'fault', { turn: 'begin', ...partition }),
      ...record('master', 'fault', { turn: 'heal', ...partition }),
      ...record('master', 'fault', { turn: 'begin', ...many }),
    );
    const pair = [0, 'n1', 'n2'];
    expectLines(events, [0, 'n3', 1], [0, 'n4', 'x'], [0, 'n4'], pair, pair, [0, 7]);
    expect(events[3], 'the end of the partition').to.not.equal(events[4]);
  });

  it("doesn't report that a node reconnected if it crashed before its partition healed", () => {
    const partition = { action: actionOf('partition'), nodes: ['n3'] };
    const { events } = known(
      ...record('master', 'fault', { turn: 'begin', ...partition }),
      ...record('n3', 'crash', { afterSends: 1 }),
      ...record('master', 'fault', { turn: 'heal', ...partition }),
    );
    expectLines(events, [0, 'n3'], [0, 'n3', 1]);
  });

  it('ignores malformed records', () => {
    const odd = known(
      ...record('n1', 'deliver', {}),
      ...record('n1', 'member', { id: 'not an id', state: 3 }),
      ...record('n1', 'member', { id: 7 }),
      ...record('master', 'gone', { planned: false }),
      ...record('master', 'fault', { turn: 'begin', nodes: 7 }),
    );
    expect(odd).to.deep.include({ deliveries: 0, events: [] });
  });
});
