/** What `gossip.mode.reliable` claims about a custom protocol decides whether a missed node is a violation. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { type ExperimentInput, run, search } from '../../../pkg/lab/index.ts';
import { expectMentions } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();

/** Floods a line of nodes, but leaves out each node's last `skipped` neighbors. */
function flooding(skipped: number, reliable?: boolean, more = {}): ExperimentInput<'gossip'> {
  const file = join(folder(), 'flood.mjs');
  writeFileSync(
    file,
    `export default {
      learned(node, rumor) {
        for (const peer of node.peers.slice(0, node.peers.length - ${skipped})) node.tell(peer, rumor);
      },
    };`,
  );
  const mode = { file, ...(reliable !== undefined && { reliable }) };
  const gossip = { mode, topology: 'line', messages: { count: 1, from: ['n2'] } };
  return {
    experiment: 'gossip',
    engine: 'sim',
    seed: 1,
    nodes: { count: 5 },
    gossip,
    ...more,
  };
}

const searched = (experiment: ExperimentInput) =>
  search(experiment, { runs: 3, jobs: 1, shrink: false });

describe("a custom gossip protocol's coverage", () => {
  for (const [skipped, reliable, inRun, inSearch] of [
    [1, true, 'fail', 'fail'],
    [1, false, 'pass', 'pass'],
    [1, undefined, 'pass', 'unknown'],
    [0, true, 'pass', 'pass'],
    [0, undefined, 'pass', 'pass'],
  ] as const)
    it(`gives ${inRun} in a run and ${inSearch} in a search if it misses ${skipped === 0 ? 'no' : 'some'} nodes and reliable is ${reliable}`, async () => {
      const experiment = flooding(skipped, reliable);
      const { verdict, checks } = await run(experiment);
      expect([verdict, (await searched(experiment)).verdict]).to.deep.equal([inRun, inSearch]);
      expect(checks.find(({ name }) => name === 'coverage')?.skipped === true).to.equal(
        reliable !== true,
      );
    });

  it('names the setting that a search needs', async () => {
    expectMentions((await searched(flooding(1))).gaps.join(), 'gossip.mode.reliable');
  });

  it('fails for a node that was missed, even if it restarted later', async () => {
    const faults = {
      schedule: [{ atMs: 500, fault: 'restart', nodes: ['n3', 'n4', 'n5'], forMs: 10 }],
    };
    expect((await run(flooding(1, true, { faults }))).verdict).to.equal('fail');
  });

  it("isn't counted as checked if the rumor died with its origin", async () => {
    const faults = { schedule: [{ atMs: 2000, fault: 'restart', nodes: ['n2'], forMs: 10 }] };
    const { checks } = await run(flooding(2, true, { faults }));
    expect(checks.find(({ name }) => name === 'coverage')).to.include({
      verdict: 'unknown',
      vacuous: true,
    });
  });

  it("doesn't fail for nodes that a crash cut off", async () => {
    const faults = { schedule: [{ atMs: 0, fault: 'crash', nodes: ['n3'] }] };
    expect((await run(flooding(0, true, { faults }))).verdict).not.to.equal('fail');
  });
});

describe('a burst of rumors', () => {
  it('reaches every node, however many are spreading at once', async () => {
    const messages = { count: 1500, perSecond: 100_000, bytes: 8 };
    const experiment = {
      experiment: 'gossip',
      engine: 'sim',
      seed: 1,
      nodes: { count: 3 },
      gossip: { mode: 'push', messages },
    } as const;
    expectMentions((await run(experiment)).summary!, 'All 1500 rumors reached all 3 nodes');
  });
});
