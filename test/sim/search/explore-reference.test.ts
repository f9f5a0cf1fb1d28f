/**
 * On randomly generated protocols, the model checker reaches exactly the same outcomes as a reference implementation
 * that has no state space reductions.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { everyNth, quickOrLong } from '../../support/effort.ts';
import {
  referenceInvariantStates,
  referenceOutcomes,
  TABLE_FILE,
  type TableSettings,
} from '../../support/experiments/reference-checker.ts';
import { expectMentions } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const CLASSES: Readonly<Record<string, Omit<TableSettings, 'seed'>>> = {
  messages: { n: 3, fuel: 3 },
  timers: { n: 2, fuel: 4, timers: true },
  'a crash': { n: 3, fuel: 2, f: 1 },
  coins: { n: 2, fuel: 3, coins: true },
  'messages to the sender, with timers': { n: 2, fuel: 3, loopback: true, timers: true },
  'messages to the sender, with faults': {
    n: 2,
    fuel: 2,
    loopback: true,
    f: 1,
    loss: true,
    duplicate: true,
  },
  'the order of emitted events': { n: 2, fuel: 3, facts: true },
  'events emitted by a node that crashes': { n: 2, fuel: 2, facts: true, f: 1 },
  'ordered links': { n: 3, fuel: 4, ordered: true },
  loss: { n: 3, fuel: 2, loss: true },
  'a duplicated message': { n: 2, fuel: 3, duplicate: true },
  'loss and duplication on ordered links': {
    n: 2,
    fuel: 3,
    ordered: true,
    loss: true,
    duplicate: true,
  },
  'a restart': { n: 2, fuel: 2, restart: true, timers: true },
  'a restart and loss': { n: 2, fuel: 2, restart: true, loss: true },
  'requests and timers': { n: 2, fuel: 2, timers: true, requests: ['n1', 'n2', 'n1'] },
  'requests and a crash': { n: 2, fuel: 1, timers: true, f: 1, requests: ['n1', 'n2'] },
  'requests and a restart': { n: 2, fuel: 1, timers: true, restart: true, requests: ['n1', 'n1'] },
  'a restart with crash notices': { n: 2, fuel: 2, restart: true, notices: true },
  'a restart with crash notices and timers': {
    n: 2,
    fuel: 1,
    timers: true,
    restart: true,
    notices: true,
  },
  'a restart and a crash, with crash notices': {
    n: 2,
    fuel: 1,
    f: 1,
    restart: true,
    notices: true,
  },
};

/** Fails if a run has an unexpected outcome, and is inconclusive unless every expected outcome is reached. */
const EXACT_OUTCOMES = `
  checks: { possible: (run) => ALL.includes(outcomeOf(run)) || outcomeOf(run) },
  sometimes: Object.fromEntries(ALL.map((one) => [one, (run) => outcomeOf(run) === one])),`;

const ONLY_MOMENTS =
  'invariants: { possible: (now) => ALL.includes(momentOf(now)) || momentOf(now) }';

describe('the model checker, compared with a reference implementation', () => {
  const folder = temporaryFolders();

  /** @param checks The source of the exports to add to the protocol. They can use `ALL`, which holds `values`. */
  function experimentOf(
    settings: TableSettings,
    values: readonly string[],
    checks: string,
  ): ExperimentInput {
    const file = join(folder(), 'judged.mjs');
    writeFileSync(
      file,
      `import table, { momentOf, outcomeOf } from ${JSON.stringify(TABLE_FILE)};
      const ALL = ${JSON.stringify(values)};
      export default { ...table, ${checks} };`,
    );
    const { n, f = 0, ordered = false, loss, restart, notices } = settings;
    // Schedule the requests to interleave with the timers, which take 1 to 3 ms. These times should affect only the
    // simulator, not the model checker.
    const requests = settings.requests?.map((node, i) => ({ atMs: 1 + i, node, name: 'poke' }));
    return {
      experiment: 'protocol',
      nodes: { count: n },
      protocol: {
        file,
        f,
        forMs: 1000,
        hideDeaths: f === 0 && !notices,
        settings: JSON.parse(JSON.stringify(settings)),
        ...(requests && { requests }),
      },
      network: { ordered, delayMs: { min: 0, max: 4 }, loss: loss ? 0.3 : 0 },
      faults: {
        crash: { probability: f / 3 },
        schedule: restart ? [{ fault: 'restart', nodes: 'one', atMs: 2, forMs: 2 }] : [],
      },
    };
  }

  for (const [row, [name, options]] of Object.entries(CLASSES).entries()) {
    everyNth(2, row)(
      `reaches exactly the reference's outcomes, which include the simulator's outcome: ${name}`,
      async () => {
        let total = 0;
        // Requests and crash notices greatly enlarge the reference implementation's state space, so use fewer seeds for
        // them.
        const seeds =
          options.requests || options.notices ? quickOrLong(1, 30) : quickOrLong(3, 100);
        for (let seed = 1; seed <= seeds; seed++) {
          const outcomes = referenceOutcomes({ ...options, seed });
          const experiment = experimentOf({ ...options, seed }, outcomes, EXACT_OUTCOMES);
          const duplicates = Number(options.duplicate === true);
          const { verdict, violation, leftOut } = explore(experiment, {
            seed,
            duplicates,
            copies: 9,
          });
          expect({ seed, verdict, invented: violation?.text, missed: leftOut }).to.deep.equal({
            seed,
            verdict: 'pass',
            invented: undefined,
            missed: [],
          });
          const simulated = await run(experiment, { seed, engine: 'sim' });
          expect(simulated.verdict, `seed ${seed}: ${simulated.summary}`).not.to.equal('fail');
          total += outcomes.length;
        }
        expect(total).to.be.above(seeds);
      },
    );
  }

  for (const name of ['messages', 'a crash', 'a restart', 'a restart and loss']) {
    it(`evaluates invariants on exactly the reachable global states: ${name}`, async () => {
      for (let seed = 1; seed <= quickOrLong(1, 40); seed++) {
        const settings = { ...CLASSES[name]!, seed };
        const moments = referenceInvariantStates(settings);
        const limits = { seed, duplicates: 0, copies: 9 };
        const experiment = experimentOf(settings, moments, ONLY_MOMENTS);
        const { verdict, violation } = explore(experiment, limits);
        expect([verdict, violation?.text], `seed ${seed}`).to.deep.equal(['pass', undefined]);
        const simulated = await run(experiment, { seed, engine: 'sim' });
        expect(simulated.verdict, `seed ${seed}: ${simulated.summary}`).not.to.equal('fail');
        // Forbid each of the last three states in turn, and expect the checker to find it. The reference search is
        // breadth-first, so these states are the hardest to reach.
        for (const moment of moments.slice(-3)) {
          const others = moments.filter((other) => other !== moment);
          const found = explore(experimentOf(settings, others, ONLY_MOMENTS), limits);
          // If a state occurs only in an interrupted handler, the checker reports a warning instead of a violation.
          if (found.violation === undefined)
            expectMentions(found.warnings?.join() ?? '', 'interrupted');
          else expect(found.violation?.text, `seed ${seed}`).to.include(moment.slice(1));
        }
      }
    });
  }
});
