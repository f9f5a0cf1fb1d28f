/** How many nodes an experiment can have, and which simulator runs it. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { toYaml } from '../../../pkg/config/resolved.ts';
import { isLargeScale } from '../../../pkg/experiment/schema/large-scale.ts';
import { withoutRandomFaults } from '../../../pkg/lab/pilot/pilot-run.ts';
import { drawsOf, planRun } from '../../../pkg/lab/planner.ts';
import { configErrorLines } from '../../support/experiments/config.ts';
import { expectMentions } from '../../support/facts.ts';

const gossip = (count: number, more = ''): string =>
  `{experiment: gossip, nodes: {count: ${count}}, gossip: {}, ${more}}`;

const protocol = (count: number, more = '', section = 'file: examples/protocol/start.mjs') =>
  `{experiment: protocol, nodes: {count: ${count}}, protocol: {f: 500, ${section}}, ${more}}`;

const fault = (type: string, nodes: number, more = ''): string =>
  `faults: {schedule: [{fault: ${type}, nodes: ${nodes}, atMs: 5, ${more}}]}`;

const RESTART = fault('restart', 2, 'forMs: 5');

const load = (text: string) => loadConfig({ file: 'x.yaml', text });

describe('the choice of simulator', () => {
  for (const [name, text, isLarge] of [
    ['1,000 nodes', gossip(1000), false],
    ['1,001 nodes', gossip(1001), true],
    ['crashes', gossip(1001, fault('crash', 2)), true],
    ['a restart of no nodes', gossip(1001, fault('restart', 0, 'forMs: 5')), true],
    ['restarts', gossip(1001, RESTART), false],
    ['duplicates', gossip(1001, 'network: {duplicate: 0.1}'), false],
    ['random faults that come to nothing', gossip(1001, 'faults: {random: {pauses: 0}}'), false],
    ['a custom protocol', protocol(1001), false],
  ] as const)
    it(`is the ${isLarge ? 'large-scale' : 'ordinary'} one for ${name}, also in the stored file and the pilot run`, () => {
      const config = load(text);
      const plan = planRun(config, 1);
      const stored = load(toYaml(config, drawsOf(plan)));
      for (const each of [config, stored, withoutRandomFaults(config)])
        expect(isLargeScale(each)).to.equal(isLarge);
      expect('crowd' in plan.setup.plan).to.equal(isLarge);
    });

  it("doesn't affect the default engine or mode", () => {
    for (const text of [gossip(1001), gossip(1001, RESTART)])
      expect(load(text)).to.nested.include({ engine: 'sim', 'gossip.mode': 'push' });
  });
});

describe('a limit on nodes', () => {
  const hidden = 'file: examples/protocol/start.mjs, hideDeaths: true';
  const limits: readonly (readonly [string, (n: number) => string, number, string])[] = [
    ['a custom protocol', (n) => protocol(n), 10_000, 'engine: sim'],
    ['gossip with restarts', (n) => gossip(n, RESTART), 10_000, 'crash'],
    ['gossip over TCP', (n) => gossip(n, 'engine: tcp'), 1000, 'engine to sim'],
    ['a protocol over TCP', (n) => protocol(n, 'engine: tcp'), 1000, 'engine to sim'],
    ['membership', (n) => gossip(n, 'membership: {}'), 1000, 'nodes.count'],
    ['a program', (n) => protocol(n, '', 'program: [node]'), 1000, 'protocol.file'],
    ['joins', (n) => gossip(10_000, fault('join', n)), 200, 'join'],
    ['crashes', (n) => protocol(5000, fault('crash', n)), 400, 'hideDeaths'],
  ];
  for (const [name, textOf, most, advice] of limits)
    it(`is ${most} for ${name}`, () => {
      expect(configErrorLines(textOf(most))).to.deep.equal([]);
      expectMentions(configErrorLines(textOf(most + 1)).join('\n'), most, advice);
    });

  it("doesn't apply to crashes that no node is told about", () => {
    for (const text of [
      protocol(5000, fault('crash', 500), hidden),
      gossip(5000, fault('restart', 500, 'forMs: 5')),
    ])
      expect(configErrorLines(text)).to.deep.equal([]);
  });
});
