/** A shrunk test case is useful as a regression test only if fixing the bug makes it stop failing. */
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { experimentOf } from '../../../pkg/lab/search/seed-experiment.ts';
import { minimize } from '../../../pkg/lab/search/minimize.ts';
import { failureOf, simRunner } from '../../../pkg/lab/search/trial.ts';
import { asRecord } from '../../../pkg/wire/schema.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { run as runExperiment, search, type ExperimentInput } from '../../../pkg/lab/index.ts';

const run = simRunner(true);

const BUGS = {
  'test/fixtures/protocol-verdicts/offers': ['f-rounds'],
  'examples/protocol/bracha': ['quorum', 'no amplification'],
  'examples/protocol/generation': ['wall clock'],
  'examples/protocol/incarnation': ['same incarnation'],
  'examples/protocol/paxos': ['quorum', 'own command', 'nothing saved'],
  'examples/protocol/pbft': ['quorum', 'no certificates'],
  'examples/protocol/raft': ['log not saved', 'quorum', 'any log', 'stale read'],
  'examples/protocol/tendermint': ['no locks'],
  'examples/protocol/tombstones': ['grace'],
};

/** The bugs that need the recipe for rare bugs. No search finds the "promise not saved" bug in paxos. */
const RARE_BUGS = {
  'leader-lease': ['ticks', 'wall clock'],
  raft: ['vote not saved', 'old terms'],
};

async function shrunkCase(path: string, bug: string) {
  const sets = [`protocol.settings.bug=${bug}`, 'protocol.twice=false'];
  const base = loadConfig({
    file: join(REPO_ROOT, `${path}.yaml`),
    overrides: { sets, engine: 'sim' },
  });
  for (let seed = 1; seed <= 2000; seed++) {
    const config = experimentOf({ config: base, swarm: false, isSearch: false }, seed);
    const [failed] = failureOf(await run(config, seed)).checks;
    const shrunk =
      failed && (await minimize({ config, seed, check: failed.name, run, isBrief: true }));
    if (shrunk?.config.experiment === 'protocol') return shrunk.config;
  }
  throw new Error("The search didn't find the bug");
}

describe('shrunk test cases for the example protocols', () => {
  for (const [path, bugs] of Object.entries(BUGS)) {
    for (const bug of quickOrLong(bugs.slice(0, 1), bugs)) {
      // By default, other tests search for the other bugs.
      longIf(!/offers|bracha/.test(path))(
        `no longer fail once the "${bug}" bug in ${basename(path)} is fixed`,
        async () => {
          const config = await shrunkCase(path, bug);
          const protocol = {
            ...config.protocol,
            settings: { ...asRecord(config.protocol.settings, 'settings'), bug: 'none' },
          };
          expect(failureOf(await run({ ...config, protocol }, config.seed!)).checks).to.deep.equal(
            [],
          );
        },
      );
    }
  }

  for (const [name, bugs] of Object.entries(RARE_BUGS))
    for (const bug of bugs)
      longIf(true)(`no longer fail once the rare "${bug}" bug in ${name} is fixed`, async () => {
        const { failure } = await search(join(REPO_ROOT, `examples/protocol/${name}.yaml`), {
          seed: 1,
          swarm: true,
          runs: 20_100,
          set: { 'protocol.settings.bug': bug, 'faults.random.waves': true },
        });
        const fixed = await runExperiment(failure!.experiment as ExperimentInput, {
          set: { 'protocol.settings.bug': 'none' },
        });
        expect(fixed.verdict, fixed.summary).to.not.equal('fail');
      });
});
