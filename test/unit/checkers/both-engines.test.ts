import { expect } from 'chai';
import { describe, it } from 'mocha';
import { withSharedVerdicts } from '../../../pkg/checkers/both-engines.ts';
import { worstOf, type Finding, type Verdict } from '../../../pkg/checkers/check.ts';
import { MASTER, millis } from '../../../pkg/core/ids.ts';
import { NO_LAG } from '../../../pkg/trace/run-lag.ts';
import { Timeline } from '../../../pkg/trace/timeline.ts';

const CRASH = { kind: 'fault', turn: 'begin', action: { kind: 'crash' }, nodes: ['n1'] };

function compare(
  check: Partial<Finding>,
  simulated: Record<string, Verdict>,
  lag = {},
  faults = [CRASH],
  wasStopped = false,
) {
  const facts = [
    ...faults,
    {
      kind: 'end',
      orderly: true,
      simulated: { verdicts: [], wasStopped },
      lag: { ...NO_LAG, maxMs: 400, ...lag },
    },
  ];
  const timeline = Timeline.of(
    facts.map((fact, seq) => ({ ...fact, node: MASTER, seq, at: millis(0) })),
  );
  return withSharedVerdicts([{ name: 'a', verdict: 'pass', detail: 'Text.', ...check }], timeline, {
    verdicts: Object.entries(simulated),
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
    ['an unconfirmed pass had a fault', 'unknown', {}, {}],
    ['an unconfirmed pass had no faults', 'pass', {}, {}, {}, []],
    [
      'the simulation timed out, and lag outlasted a timer',
      'unknown',
      {},
      {},
      { timerMs: 100 },
      [],
      true,
    ],
    ['the simulation timed out, and there were no timers', 'pass', {}, {}, {}, [], true],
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

  it('gives both verdicts if they differ', () => {
    expect(compare({ verdict: 'fail' }, { a: 'pass' })[0]!.detail).to.match(
      /failed over TCP.*passed in the simulator/,
    );
  });
});
