import { expect } from 'chai';
import { describe, it } from 'mocha';
import { gossipHeadline } from '../../../../../pkg/kinds/gossip/view/headline.ts';
import { GossipLines } from '../../../../../pkg/kinds/gossip/view/lines.ts';
import type { RunEvent } from '../../../../../pkg/experiment/run-event.ts';
import { gossipConfig } from '../../../../support/experiments/config.ts';
import { expectMentions, type Mention } from '../../../../support/facts.ts';
import {
  ending,
  expectLines,
  record,
  startUp,
} from '../../../../support/experiments/run-events.ts';
import { PROGRESS } from '../../../../support/texts.ts';

const config = (sections: string) =>
  gossipConfig({
    file: 'x.yaml',
    text: `experiment: gossip\nnodes: {count: 2, inputs: [1, 5]}\n${sections}\n`,
  });

function lines(sections: string, events: readonly RunEvent[]): string[] {
  const shown = new GossipLines(config(sections), 7);
  return events.flatMap((event) => shown.observe(event));
}

/**
 * Returns events in which n1 publishes the rumors numbered `from` through `to`, and its only peer, n2, delivers them.
 */
const spread = (from: number, to: number): RunEvent[] =>
  Array.from({ length: to - from + 1 }, (_, i) => `n1:${from + i}`).flatMap((id) => [
    ...record('n1', 'publish', { id }),
    ...record('n2', 'deliver', { id, from: 'n1', hops: 1 }),
  ]);

const average = (node: string, cycle: number, value: number): RunEvent[] =>
  record(node, 'average', { cycle, value, mass: value, weight: 1, sentMass: 0, receivedMass: 0 });

describe('gossipHeadline', () => {
  const HEADS: readonly (readonly [sections: string, ...told: readonly Mention[]])[] = [
    ['gossip: {messages: {count: 1}}', 1, 'reliable'],
    ['membership: {}'],
    [
      'gossip: {mode: push}\nmembership: {}\naveraging: {protocol: pairwise}',
      10,
      'push',
      'pairwise',
    ],
  ];
  for (const [sections, ...told] of HEADS) {
    it(`includes the node count, the seed, and any rumor or averaging settings (expected: [${told.join(', ')}])`, () => {
      const head = gossipHeadline(config(sections), 7);
      expectMentions(head, 2, 7, ...told);
      expect(new GossipLines(config(sections), 7).description).to.equal(head);
    });
  }
});

describe('GossipLines', () => {
  it('reports each step of a run once', () => {
    const told = lines('gossip: {messages: {count: 1}}\nmembership: {}', [
      ...startUp(2),
      ...spread(1, 1),
      ...record('n1', 'member', { id: 'n2', state: 'alive', incarnation: 0 }),
      ...record('master', 'gone', { id: 'n2', planned: false, cause: 'x' }),
      ...record('n1', 'member', { id: 'n2', state: 'dead', incarnation: 0 }),
      ...record('n1', 'health', { score: 1 }),
      ending('all\nis said'),
    ]);
    expectLines(
      told,
      PROGRESS.listening,
      [2],
      PROGRESS.running,
      [1],
      [0, 'n2', 'x'],
      ['n2', 'dead'],
      ['all is said'],
    );
  });

  it('reports progress only every 10 rumors when there are 95 of them', () => {
    const told = lines('gossip: {messages: {count: 95}}', spread(1, 95));
    expectLines(told, ...[10, 20, 30, 40, 50, 60, 70, 80, 90].map((count) => [count]));
  });

  it('reports the spread of the estimates once per cycle', () => {
    const told = lines('averaging: {}', [
      ...average('n1', 0, 1),
      ...average('n2', 0, 5),
      ...average('n1', 1, 2),
      ...average('n2', 1, 4.5),
      ...average('n2', 2, 2.5001),
      ...average('n2', 3, 9),
      ...average('n1', 2, 2.5),
    ]);
    expectLines(told, [1, 2.5], [2, 0.0001]);
  });
});
