/** The well-known example protocols pass, and simulation testing finds each bug that their `bug` setting injects. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { experimentOf } from '../../../pkg/lab/search/seed-experiment.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { minimize } from '../../../pkg/lab/search/minimize.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';

/** Each bug must be found within this many seeds. */
const SEEDS = 150;

/** The number of seeds that the correct protocol must pass. */
const PASSING = quickOrLong(2, 300);

interface Planted {
  readonly bug: string;
  /** Where the search starts, except under `test:long`. It's the first seed that's known to fail. */
  readonly seed?: number;
  /** Settings that expose the bug sooner, such as fewer nodes or slower messages. */
  readonly sets?: readonly string[];
}

const PLANTED: Readonly<Record<string, readonly Planted[]>> = {
  raft: [
    { bug: 'quorum' },
    { bug: 'any log' },
    { bug: 'stale read', seed: 129 },
    { bug: 'log not saved' },
    {
      bug: 'vote not saved',
      seed: 120,
      sets: [
        'protocol.load.rate=3',
        'faults.random={restarts: 12, forMs: 1000, lastMs: 300}',
        'network.delayMs={min: 1, max: 60}',
      ],
    },
    { bug: 'old terms', seed: 37 },
  ],
  pbft: [{ bug: 'quorum' }, { bug: 'no certificates' }],
  tendermint: [{ bug: 'no locks', seed: 92 }],
  paxos: [
    { bug: 'quorum' },
    { bug: 'own command' },
    { bug: 'nothing saved' },
    {
      bug: 'promise not saved',
      seed: 128,
      sets: ['nodes.count=3', 'protocol.f=1', 'faults.random.lastMs=3', 'protocol.load.rate=100'],
    },
  ],
};

function load(name: string, sets: readonly string[]): ExperimentConfig {
  const file = join(REPO_ROOT, `examples/protocol/${name}.yaml`);
  return loadConfig({ file, overrides: { engine: 'sim', sets } });
}

/** Returns the first failing seed from `first` through `seeds`, if there is one. */
async function failingSeed(
  config: ExperimentConfig,
  seeds: number,
  first = 1,
): Promise<number | undefined> {
  for (let seed = first; seed <= seeds; seed++) {
    const { judgement } = await simRunner(true)(
      experimentOf({ config, swarm: false, isSearch: false }, seed),
      seed,
    );
    if (judgement.verdict === 'fail') return seed;
  }
  return undefined;
}

for (const [name, planted] of Object.entries(PLANTED)) {
  describe(`${name}.yaml`, () => {
    it('has no failing seed when no bug is injected', async () => {
      expect(await failingSeed(load(name, []), PASSING)).to.equal(undefined);
    });

    for (const { bug, seed = 1, sets = [] } of planted) {
      it(`fails when the "${bug}" bug is injected`, async () => {
        const found = await failingSeed(
          load(name, [...sets, `protocol.settings.bug=${bug}`]),
          SEEDS,
          quickOrLong(seed, 1),
        );
        expect(found).to.be.a('number');
        // Rerun the seed without the bug to confirm that the faults alone don't cause the failure.
        const right = experimentOf(
          { config: load(name, sets), swarm: false, isSearch: false },
          found!,
        );
        expect((await simRunner(true)(right, found!)).judgement.verdict).to.not.equal('fail');
      });
    }
  });
}

// With more than 3f + 1 nodes, two sets of 2f + 1 nodes might not intersect, so quorums must be larger. This matters
// because shrinking and --swarm try such cluster sizes.
describe('quorums in clusters with more than 3f + 1 nodes', () => {
  const cut = '{fault: partition, nodes: [n1], atMs: 0, forMs: 600}';
  for (const name of ['pbft', 'tendermint']) {
    it(`prevent the two sides of a partition from deciding independently in ${name}.yaml`, async () => {
      const config = load(name, ['protocol.f=0', `faults={schedule: [${cut}]}`]);
      const { judgement } = await simRunner(true)(config, 1);
      const failed = judgement.checks.filter(({ verdict }) => verdict === 'fail');
      // Neither example retransmits lost messages, so the run is allowed to stall.
      expect(failed.filter((finding) => finding.name !== 'termination')).to.deep.equal([]);
    });
  }
});

describe('the "one leader per term" check in raft.yaml', () => {
  it('names both leaders when each side of a partition elects one', async () => {
    const config = load('raft', [
      'nodes.count=4',
      'protocol.f=0',
      'protocol.settings.bug=quorum',
      'faults={schedule: [{fault: partition, nodes: [n1, n2], atMs: 0, forMs: 600}]}',
    ]);
    const { judgement } = await simRunner(true)(config, 1);
    const finding = judgement.checks.find(({ name }) => name === 'one leader per term');
    expect(finding?.detail).to.match(/n[12]/).and.match(/n[34]/);
  });
});

describe('protocol.watch', () => {
  it('makes an invariant inconclusive if it reads an unwatched field', async () => {
    const { judgement } = await simRunner(true)(load('pbft', ['protocol.watch=[view]']), 1);
    const { verdict, detail } = judgement.checks.find(({ name }) => name === 'same order')!;
    expect(verdict).to.equal('unknown');
    expectMentions(detail, 'executed', 'protocol.watch');
  });
});

describe('shrinking a protocol with clients', () => {
  it("reduces the workload to one request when that's enough to reproduce the failure", async () => {
    const config = load('store', [
      'protocol.answerMs=0.001',
      'protocol.load={rate: 16, forMs: 1000}',
    ]);
    const smallest = (await minimize({ config, seed: 1, run: simRunner(true) }))?.config;
    expect(smallest).to.have.nested.property('protocol.requests.length', 1);
    expect(smallest).not.to.have.nested.property('protocol.load');
  });
});
