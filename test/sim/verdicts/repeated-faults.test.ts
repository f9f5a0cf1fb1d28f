/** Schedules every pair of faults on a single node, both in sequence and overlapping. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  COMMON_FAULTS,
  deadIn,
  experimentsWith,
  faultOf,
  twice,
} from '../../support/experiments/repeated-faults.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { experimentOf, simulate, type Simulated } from '../../support/experiments/simulate.ts';

type Fault = (typeof COMMON_FAULTS)[number];

const entry = (fault: Fault, atMs: number, forMs: number): object =>
  faultOf(fault, { atMs, forMs });

/** Runs five nodes that take about 200 ms to agree. Only n1 may fail, but it may fail any number of times. */
function run(schedule: readonly object[], changes: object = {}): Promise<Simulated> {
  const experiment = experimentOf({
    nodes: { count: 5, inputs: [0, 0.25, 0.5, 0.75, 1] },
    agreement: { model: 'async-crash', f: 1, epsilon: 1e-6, stop: 'rounds', ...changes },
    network: { delayMs: 20 },
    faults: { schedule },
  });
  return simulate(experiment, 7);
}

const deciders = ({ records }: Simulated): string[] =>
  records.flatMap(({ kind, node }) => (kind === 'decide' ? [node] : [])).toSorted();

const ALL = ['n1', 'n2', 'n3', 'n4', 'n5'];

describe('agreement with repeated faults on one node', () => {
  const apart = { name: 'in sequence', second: 90 };
  const overlapping = { name: 'overlapping', second: 40 };
  for (const { name, second } of [apart, overlapping]) {
    for (const first of COMMON_FAULTS) {
      it(`tolerates a ${first} fault followed by any second fault (${name})`, async () => {
        for (const next of COMMON_FAULTS) {
          const ran = await run([entry(first, 20, 60), entry(next, second, 60)]);
          const what = `${first}, ${next}: ${ran.outcome.cause}`;
          expect(ran.outcome.orderly, what).to.equal(true);
          expect(ran.judgement.verdict, JSON.stringify(ran.judgement)).to.equal('pass');
          // A node stays down if it crashed and wasn't restarted afterward.
          const isDead = next === 'crash' || (first === 'crash' && next !== 'restart');
          expect(deciders(ran), what).to.deep.equal(isDead ? ALL.slice(1) : ALL);
        }
      });
    }
  }

  it('counts a node that crashes repeatedly as one faulty node, and restarts it each time', async () => {
    const crashLoop = [20, 60, 100, 140].map((atMs) => entry('restart', atMs, 15));
    const ran = await run(crashLoop);
    expect(ran.judgement.verdict).to.equal('pass');
    expect(deciders(ran)).to.deep.equal(ALL);
    const ends = ran.records.filter(({ kind }) => kind === 'gone' || kind === 'back');
    expect(ends.map(({ kind }) => kind)).to.deep.equal(crashLoop.flatMap(() => ['gone', 'back']));
  });

  it("doesn't wait for a crashed node whose restart is scheduled for a round that's never reached", async () => {
    const back = { fault: 'restart', nodes: ['n1'], atRound: 900, forMs: 10 };
    const ran = await run([entry('crash', 20, 0), back], { maxRounds: 1000 });
    expect(ran.outcome.orderly, ran.outcome.cause).to.equal(true);
    expect(deciders(ran)).to.deep.equal(ALL.slice(1));
  });

  it('keeps the node paused for the full duration when a CPU burn overlaps the pause', async () => {
    const ran = await run([entry('pause', 20, 900), entry('burn', 30, 300)]);
    const own = ran.records.filter(({ node }) => node === 'n1');
    expect(own.filter(({ at }) => at >= 919)).to.not.have.length(0);
    const early = own.filter(({ at }) => at > 21 && at < 919);
    expect(early).to.deep.equal([]);
    expect(deciders(ran)).to.deep.equal(ALL);
  });
});

describe('the same fault twice on the same node', () => {
  for (const [name, experiment] of Object.entries(experimentsWith(5))) {
    for (const fault of COMMON_FAULTS) {
      it(`is tolerated in the ${name} experiment (${fault})`, async () => {
        const fields = { ...experiment, engine: 'sim', faults: { schedule: twice(fault) } };
        const config = loadConfig({ file: 'test.yaml', text: JSON.stringify(fields) });
        const { result, records } = await simulateResult(config, 3);
        expect(result.verdict, JSON.stringify(result.checks)).to.equal('pass');
        const begun = result.faults.filter(
          ({ kind, atMs }) => kind === fault && atMs !== undefined,
        );
        expect(begun).to.have.length(2);
        expect(deadIn(records)).to.deep.equal(fault === 'crash' ? ['n1'] : []);
      });
    }
  }
});
