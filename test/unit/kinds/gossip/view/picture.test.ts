import { stripVTControlCharacters } from 'node:util';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { GossipPicture } from '../../../../../pkg/kinds/gossip/view/picture.ts';
import type { RunEvent } from '../../../../../pkg/experiment/run-event.ts';
import { gossipConfig } from '../../../../support/experiments/config.ts';
import { expectMentions } from '../../../../support/facts.ts';
import {
  ending,
  expectLines,
  record,
  startUp,
} from '../../../../support/experiments/run-events.ts';
import { averageOf } from '../../../../support/experiments/records.ts';
import * as fc from 'fast-check';

/** Returns the lines of the live display after these events, without colors. */
function picture(
  sections: string,
  events: readonly RunEvent[],
  { nodes = 3, columns = 60 }: { readonly nodes?: number; readonly columns?: number } = {},
): string[] {
  const text = `experiment: gossip\nnodes: {count: ${nodes}, inputs: {uniform: {min: 0, max: 1}}}\n${sections}\n`;
  const shown = new GossipPicture(gossipConfig({ file: 'x.yaml', text }), 7);
  for (const event of events) shown.observe(event);
  return stripVTControlCharacters(shown.draw(columns)).split('\n');
}

/** Returns how full the line's progress bar is, as a percentage. */
function fullness(line = ''): number {
  const [, full = '', free = ''] = /(█*)(·*) /.exec(line.trimStart().replace(/^\w+: +/, '')) ?? [];
  return Math.round((100 * full.length) / (full + free).length);
}

/** Extracts the node ID and the counts from each per-node line. */
const nodesIn = (lines: readonly string[]): readonly string[] =>
  lines
    .filter((line) => /^ *n\d+ /.test(line))
    .map((line) => (line.match(/\bn?\d+\b/g) ?? []).join(' '));

const RUMORS = 'gossip: {messages: {count: 4}}';

const begun = [
  ...['n1:1', 'n1:2'].flatMap((id) => record('n1', 'publish', { id })),
  ...['n2', 'n3'].flatMap((node) => record(node, 'deliver', { id: 'n1:1', from: 'n1', hops: 1 })),
  ...record('n2', 'deliver', { id: 'n1:2', from: 'n1', hops: 1 }),
];

const saw = (state: string, id: string, ...observers: readonly string[]): RunEvent[] =>
  observers.flatMap((node) => record(node, 'member', { id, state, incarnation: 0 }));

describe('GossipPicture', () => {
  it('shows progress bars for published rumors and their deliveries', () => {
    const shown = picture(RUMORS, [...startUp(3), ...begun]);
    expectLines(shown, ['x', 3, 4, 'reliable', 7], [2, 4], [3, 1], /\w/);
    expect(fullness(shown[1])).to.be.closeTo(50, 5);
    expect(fullness(shown[2])).to.be.closeTo(75, 5);
  });

  it('shows empty bars before any rumor is published', () => {
    const shown = picture(RUMORS, startUp(3).slice(0, 5));
    expectLines(shown, ['x'], [0, 4], [0], [3, 1]);
    expect(shown.slice(1, 3).map(fullness)).to.deep.equal([0, 0]);
  });

  it('shows how many peers consider each node alive, suspect, or dead, followed by recent events', () => {
    const events = [
      ...startUp(3),
      ...saw('alive', 'n1', 'n2', 'n3'),
      ...saw('alive', 'n2', 'n1', 'n3'),
      ...saw('alive', 'n3', 'n1', 'n2'),
      ...saw('suspect', 'n2', 'n3'),
      ...saw('dead', 'n3', 'n1', 'n2'),
      ending('all is said'),
    ];
    const shown = picture('membership: {}', events);
    expect(nodesIn(shown)).to.deep.equal(['n1 2 0 0', 'n2 1 1 0', 'n3 0 0 2']);
    expectLines(shown.slice(4), ['n3', 'dead'], ['all is said']);
  });

  it('hides healthy nodes in a large cluster', () => {
    const ids = Array.from({ length: 13 }, (_, i) => `n${i + 1}`);
    const events = [
      ...ids.flatMap((id) => saw('alive', id, ...ids.filter((other) => other !== id))),
      ...saw('suspect', 'n7', 'n1'),
    ];
    const shown = picture('membership: {}', events, { nodes: 13 });
    expect(nodesIn(shown)).to.deep.equal(['n7 11 1 0']);
  });

  it('shows the spread of the estimates', () => {
    const events = [
      ...record('n1', 'average', averageOf(2, 0.25)),
      ...record('n2', 'average', averageOf(2, 0.5)),
      ...record('n3', 'average', averageOf(2, 0.4)),
    ];
    const before = picture('averaging: {cycles: 9}', []);
    const shown = picture('averaging: {cycles: 9}', events);
    expect(shown).to.have.length(before.length + 1);
    expectMentions(shown.at(-2) ?? '', 2, 9, 0.25);
  });

  it('shows only the last eight events', () => {
    const events = Array.from({ length: 10 }, (_, i) =>
      record(`n${i + 1}`, 'crash', { afterSends: i }),
    ).flat();
    const shown = picture(RUMORS, events, { nodes: 10 });
    const named = shown.flatMap((line) => line.match(/\bn\d+\b/g) ?? []);
    expect(named).to.deep.equal(['n3', 'n4', 'n5', 'n6', 'n7', 'n8', 'n9', 'n10']);
  });

  it('fits any terminal width from 20 to 120 columns', async () => {
    const events = [
      ...begun,
      ...saw('dead', 'n3', 'n1', 'n2'),
      ...record('master', 'fault', {
        turn: 'begin',
        action: { kind: 'delay' },
        nodes: ['n1', 'n2'],
      }),
      ending('a cause that takes more than a line of a small terminal to tell'),
    ];
    await fc.assert(
      fc.property(fc.integer({ min: 20, max: 120 }), (columns) => {
        const shown = picture(`${RUMORS}\nmembership: {}`, events, { columns });
        for (const line of shown) expect(line.length, line).to.be.below(columns);
      }),
    );
  });
});
