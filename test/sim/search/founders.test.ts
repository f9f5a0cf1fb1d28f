/** A search tries the joins that matter, and neither shrinking nor swarm testing changes who founded the cluster. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { foundersOf } from '../../../pkg/experiment/joins.ts';
import { keepsResilience } from '../../../pkg/kinds/protocol/needs.ts';
import type { ProtocolConfig } from '../../../pkg/kinds/protocol/schema.ts';
import { run, search, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { experimentOf } from '../../../pkg/lab/search/seed-experiment.ts';
import { quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { byzantineIds } from '../../../pkg/experiment/schema/nodes.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

const fixture = (name: string): string => join(REPO_ROOT, 'test/fixtures/joins', `${name}.yaml`);
const load = (name: string, ...sets: string[]) =>
  loadConfig({ file: fixture(name), overrides: { sets, engine: 'sim' } });
const SEEDS = Array.from({ length: 60 }, (_, i) => i + 1);

const BUGS = [
  ['late', 'forgets its decision before a newcomer asks', {}],
  ['bootstrap', 'starts a second cluster if its first messages are held', {}],
  [
    'bootstrap',
    'starts a second cluster if it joins during a partition',
    { 'faults.random.delays': 0, 'faults.random.partitions': 5 },
  ],
  ['handoff', 'copies the data too early', {}],
  ['ring', 'serves a range before it has the data', {}],
  ['learners', 'asks too few of the founders', {}],
] as const;

const find = (name: string, set: object, bug: boolean, runs: number) =>
  search(fixture(name), { seed: 1, runs, jobs: 1, set: { ...set, 'protocol.settings.bug': bug } });

for (const [name, what, set] of BUGS)
  describe(`a protocol that ${what}`, () => {
    it('fails a search, with a shrunk case that has a join and passes once the bug is fixed', async () => {
      const { experiment } = (await find(name, set, true, 300)).failure!;
      expect(experiment.faults.schedule.map(({ fault }) => fault)).to.include('join');
      const fixed = await run(experiment as ExperimentInput, {
        set: { 'protocol.settings.bug': false },
      });
      expect(fixed.verdict, fixed.summary).to.equal('pass');
    });

    it('passes a search once the bug is fixed', async () => {
      expect(await find(name, set, false, quickOrLong(10, 1000))).to.include({ verdict: 'pass' });
    });
  });

describe('swarm testing with joins', () => {
  for (const sets of [[], ['faults.random.crashes=0', 'faults.liars.nodes=2']])
    it(`keeps the founders and f${sets.length > 0 ? ', with Byzantine nodes too' : ''}`, () => {
      const config = load('learners', ...sets);
      for (const seed of SEEDS) {
        const variant = experimentOf(
          { config, swarm: true, isSearch: false },
          seed,
        ) as ProtocolConfig;
        expect([foundersOf(variant), variant.protocol.f]).to.deep.equal([foundersOf(config), 2]);
      }
    });
});

const cluster = (file: string, founders: number, newcomers: number, f: number) =>
  load(
    'learners',
    `protocol.file=${file}`,
    `protocol.f=${f}`,
    `nodes.count=${founders + newcomers}`,
    `faults={schedule: [{fault: crash, nodes: [n1], atMs: 9}, {fault: join, nodes: ${newcomers}, atMs: 5}]}`,
  ) as ProtocolConfig;

describe('the bound that a shrunk case keeps among the founders', () => {
  it('is a majority by default', () => {
    const original = cluster('./learners.mjs', 5, 2, 2);
    expect(keepsResilience(cluster('./learners.mjs', 3, 1, 1), original)).to.equal(true);
    expect(keepsResilience(cluster('./learners.mjs', 2, 2, 1), original)).to.equal(false);
  });

  it('is the one in "needs" if the founders met it', () => {
    const file = join(REPO_ROOT, 'examples/protocol/bracha.mjs');
    const original = cluster(file, 7, 2, 2);
    expect(keepsResilience(cluster(file, 4, 1, 1), original)).to.equal(true);
    expect(keepsResilience(cluster(file, 3, 2, 1), original)).to.equal(false);
    expect(keepsResilience(cluster(file, 3, 2, 1), cluster(file, 5, 2, 2))).to.equal(true);
  });
});

describe('a random partition in a growing cluster', () => {
  it('leaves a current node on each side', () => {
    const config = load('ring', 'nodes.count=20', 'faults.random={joins: 17, partitions: 5}');
    for (const seed of SEEDS) {
      const { schedule } = planRun(config, seed);
      const at = (fault: (typeof schedule)[number]) => (fault.when as { ms: number }).ms;
      for (const partition of schedule.filter(({ action }) => action.kind === 'partition')) {
        const absent = schedule.filter(
          (each) => each.action.kind === 'join' && at(each) >= at(partition) + partition.forMs!,
        );
        expect(partition.nodes.length).to.be.within(1, (20 - absent.length) / 2);
      }
    }
  });
});

describe('a Byzantine node that each seed picks', () => {
  it('is never one that the schedule lets join', () => {
    const config = load(
      'learners',
      'faults={liars: {nodes: 1, placement: random}, schedule: [{fault: join, nodes: [n2, n3], atMs: 9}]}',
    );
    const picked = SEEDS.flatMap((seed) =>
      byzantineIds(experimentOf({ config, swarm: false, isSearch: false }, seed)),
    );
    expect([...new Set(picked)]).to.have.members(['n1', 'n4', 'n5', 'n6', 'n7']);
  });
});

describe('a random join with protocol.settleMs', () => {
  const inline = inlineProtocols();

  it('can come after a timer that only changes the state', async () => {
    const source = `export default {
      state: () => ({ log: [1] }),
      start(node) { if (node.founders.includes(node.id)) node.after(2000, 'trim'); else node.send('n1', 'ask'); },
      timer(node) { node.state.log = []; },
      message(node, log, from) { if (log === 'ask') node.send(from, node.state.log); else node.state.log = log; },
      checks: { complete: ({ nodes }) => nodes[2].state.log.length === 1 },
    };`;
    const fields = {
      nodes: { count: 3 },
      protocol: { settleMs: 3000 },
      faults: { random: { joins: 1 } },
    };
    const { failure } = await search(inline(source, fields), {
      seed: 1,
      runs: 50,
      jobs: 1,
      shrink: false,
    });
    expect(failure).to.include({ check: 'complete' });
  });
});
