/** Compares what invariants and checks receive from the simulator, the model checker, and a reference interpreter. */
import { expect } from 'chai';
import { Random } from '../../../pkg/core/random.ts';
import { exploreExperiment } from '../../../pkg/lab/explore/explore.ts';
import { quickOrLong } from '../../support/effort.ts';
import {
  randomProtocolScenario,
  experimentFor,
  observeRun,
  spyOnChecks,
  randomCrashSchedule,
} from '../../support/interpreter/executions.ts';
import { Interpreter } from '../../support/interpreter/interpreter.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const PROTOCOLS = quickOrLong(40, 100);
const RUNS_EACH = quickOrLong(1, 20);

const sorted = (texts: readonly string[]) => [...new Set(texts)].toSorted();

describe('the arguments of invariants and checks', () => {
  const newFolder = temporaryFolders();

  it(`match those from a reference interpreter in ${PROTOCOLS * RUNS_EACH} simulated runs`, async () => {
    let interrupted = 0;
    for (let seed = 1; seed <= PROTOCOLS; seed++) {
      const [scenario, folder, random] = [
        randomProtocolScenario(seed),
        newFolder(),
        Random.fromSeed(seed),
      ];
      for (let run = 0; run < RUNS_EACH; run++) {
        const faults = randomCrashSchedule(scenario, random);
        const { seen, schedule } = await observeRun(
          experimentFor(scenario, folder, { faults }),
          run,
        );
        expect(seen, JSON.stringify({ seed, run, faults, schedule })).to.deep.equal(
          new Interpreter(scenario).follow(schedule),
        );
        interrupted += Number(schedule.some(({ crashAfter }) => crashAfter !== undefined));
      }
    }
    expect(interrupted).to.be.above((PROTOCOLS * RUNS_EACH) / 5);
  });

  it('match those from a reference interpreter in every state that the model checker reaches', async () => {
    for (let seed = 1; seed <= quickOrLong(4, PROTOCOLS); seed++) {
      const scenario = randomProtocolScenario(seed);
      const config = experimentFor(scenario, newFolder());
      const seen = await spyOnChecks(() => [
        ...exploreExperiment(config, 1, { crashes: 1, restarts: 1 }),
      ]);
      const expected = new Interpreter(scenario).exploreAll();
      expect(sorted(seen.moments), scenario.source).to.deep.equal(sorted(expected.moments));
      // Skip the first call, which the checker makes before exploring to find out which fields the check reads.
      expect(sorted(seen.ends.slice(1)), scenario.source).to.deep.equal(sorted(expected.ends));
    }
  });
});
