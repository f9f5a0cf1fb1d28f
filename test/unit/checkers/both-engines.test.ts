import { expect } from 'chai';
import { describe, it } from 'mocha';
import { withSharedVerdicts } from '../../../pkg/checkers/both-engines.ts';
import { worstOf, type Finding, type Verdict } from '../../../pkg/checkers/check.ts';
import { MASTER, millis } from '../../../pkg/core/ids.ts';
import { NO_LAG } from '../../../pkg/trace/run-lag.ts';
import { Timeline } from '../../../pkg/trace/timeline.ts';
import type { SimulatedRun } from '../../../pkg/trace/facts.ts';

const CRASH = { kind: 'fault', turn: 'begin', action: { kind: 'crash' }, nodes: ['n1'] };

function compare(
  check: Partial<Finding>,
  simulated: Record<string, Verdict>,
  lag = {},
  faults = [CRASH],
  more: Partial<SimulatedRun> = {},
) {
  const facts = [
    ...faults,
    {
      kind: 'end',
      orderly: true,
      simulated: { verdicts: [], ...more },
      lag: { ...NO_LAG, maxMs: 400, ...lag },
    },
  ];
  const timeline = Timeline.of(
    facts.map((fact, seq) => ({ ...fact, node: MASTER, seq, at: millis(0) })),
  );
  return withSharedVerdicts([{ name: 'a', verdict: 'pass', detail: 'Text.', ...check }], timeline, {
    verdicts: Object.entries(simulated),
    ...more,
  });
}

describe('a TCP run that was simulated too', () => {
  const cases: [string, Verdict, ...Parameters<typeof compare>][] = [
    ['both engines pass', 'pass', {}, { a: 'pass' }],
    ['both engines fail', 'fail', { verdict: 'fail' }, { a: 'fail' }],
    ['only TCP fails', 'unknown', { verdict: 'fail' }, { a: 'pass' }],
    ['only the simulator fails', 'unknown', {}, { a: 'fail' }],
    ['only the simulator breaks an invariant', 'unknown', { safety: true }, { a: 'fail' }],
    [
      'the simulator fails a check that TCP never reached',
      'unknown',
      {},
      { a: 'pass', integrity: 'fail' },
    ],
    ['only TCP breaks an invariant', 'fail', { verdict: 'fail', safety: true }, { a: 'pass' }],
    [
      'only TCP has an error',
      'fail',
      { name: 'no-errors', verdict: 'fail' },
      { 'no-errors': 'pass' },
    ],
    ['only the simulator has a verdict', 'unknown', { verdict: 'unknown' }, { a: 'pass' }],
    ['the simulator had no decision to check', 'pass', { name: 'integrity' }, { b: 'pass' }],
    [
      'the simulator was unsure about a decision',
      'unknown',
      { name: 'integrity' },
      { integrity: 'unknown' },
    ],
    ['an unconfirmed pass had a fault', 'unknown', {}, {}],
    ['an unconfirmed pass had no faults', 'pass', {}, {}, {}, []],
    [
      'the simulation timed out, and lag outlasted a timer',
      'unknown',
      {},
      {},
      { timerMs: 100 },
      [],
      { wasStopped: true },
    ],
    [
      'the simulation was skipped, and lag outlasted a timer',
      'unknown',
      {},
      {},
      { timerMs: 100 },
      [],
      { wasSkipped: true },
    ],
    [
      'the simulation was inconclusive, and lag outlasted a timer',
      'pass',
      {},
      {},
      { timerMs: 100 },
      [],
    ],
    [
      'the simulation timed out, and there were no timers',
      'pass',
      {},
      {},
      {},
      [],
      { wasStopped: true },
    ],
    ['an unconfirmed pass skipped work', 'unknown', {}, {}, { missingMs: 9 }, []],
    ['an unconfirmed pass was saturated', 'pass', {}, {}, { missingMs: 9, isSaturated: true }],
    ['an unconfirmed failure was late', 'unknown', { verdict: 'fail' }, {}, {}, []],
    ['an unconfirmed failure was on time', 'fail', { verdict: 'fail' }, {}, { maxMs: 40 }],
    [
      'that failure had a short timer',
      'unknown',
      { verdict: 'fail' },
      {},
      { maxMs: 40, timerMs: 50 },
    ],
  ];
  for (const [what, verdict, ...args] of cases)
    it(`has the verdict ${verdict} if ${what}`, () => {
      expect(worstOf(compare(...args))).to.equal(verdict);
    });

  const suspected = {
    verdict: 'unknown',
    suspicion: { verdict: 'fail', detail: 'Late.' },
  } as const;
  const withOtherSeeds: [string, Partial<Finding>, sameSeed: Verdict, failing: string, Verdict][] =
    [
      ['a failure', { verdict: 'fail' }, 'pass', 'a', 'fail'],
      ['a failure', { verdict: 'fail' }, 'pass', 'b', 'unknown'],
      ['an excused violation', suspected, 'pass', 'a', 'fail'],
      ['an excused violation', suspected, 'pass', 'b', 'unknown'],
      ['an inconclusive check', { verdict: 'unknown' }, 'pass', 'a', 'unknown'],
      ['a shared pass', {}, 'pass', 'a', 'pass'],
      ['a pass over TCP only', {}, 'fail', 'a', 'unknown'],
    ];
  for (const [what, check, a, failing, verdict] of withOtherSeeds)
    it(`gives ${verdict} for ${what} if a seed fails ${failing === 'a' ? 'that' : 'another'} check`, () => {
      const [found] = compare(check, { a }, {}, [CRASH], { failingSeeds: [[failing, 7]] });
      expect([found!.verdict, found!.simSeed]).to.deep.equal([
        verdict,
        verdict === 'fail' ? 7 : undefined,
      ]);
    });

  it('gives both verdicts if they differ', () => {
    expect(compare({ verdict: 'fail' }, { a: 'pass' })[0]!.detail).to.match(
      /failed over TCP.*passed in the simulator/,
    );
  });
});
