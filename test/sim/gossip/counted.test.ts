/** A run has the same expected coverage and message count whether it records every node's events or only totals. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { measure, simRunner } from '../../../pkg/lab/search/trial.ts';
import { Random, pick } from '../../../pkg/core/random.ts';
import { everyNth, quickOrLong } from '../../support/effort.ts';

const CUT = { schedule: [{ fault: 'cut', edges: ['n4 <> n5'], atMs: 0 }] };

/** The mean of a sample, and the variance of that mean. */
function estimate(values: readonly number[]): readonly [number, number] {
  const mean = values.reduce((sum, value) => sum + value, 0) / values.length;
  const squares = values.reduce((sum, value) => sum + (value - mean) ** 2, 0);
  return [mean, squares / (values.length - 1) / values.length];
}

async function coverageAt(fields: object, level: string) {
  const config = configOf({ ...fields, trace: { level } }, { folder: '.' });
  const coverages: number[] = [];
  for (let seed = 1; seed <= quickOrLong(40, 400); seed++)
    coverages.push(measure(await simRunner(true)(config, seed)).measured['coverage'] ?? 0);
  return estimate(coverages);
}

describe('a run that records only totals', () => {
  const STOPS = ['never', { counter: 1 }, { counter: 2 }, { coin: 1 }, { coin: 2 }, { heard: 2 }];
  const random = Random.fromSeed(1);
  const settings = [
    { mode: 'spec', fanOut: 2 },
    ...['push', 'pull', 'push-pull'].flatMap((mode) =>
      STOPS.flatMap((stop) =>
        typeof stop === 'string' || 'heard' in stop
          ? [{ mode, stop }]
          : [true, false].map((feedback) => ({ mode, stop: { ...stop, feedback } })),
      ),
    ),
  ];
  for (const [row, setting] of settings.entries()) {
    const gossip = {
      ...setting,
      ...pick([{}, {}, { topology: 'grid' }], random),
      messages: { count: 1 },
    };
    const network = pick([{}, {}, { loss: 0.2 }, { delayMs: { min: 1, max: 10 } }], random);
    everyNth(5, row)(
      `matches the coverage of a fully traced run: ${JSON.stringify({ ...gossip, ...network })}`,
      async () => {
        const fields = {
          experiment: 'gossip',
          engine: 'sim',
          nodes: { count: 25 },
          gossip,
          network,
        };
        const [[full, a], [counted, b]] = [
          await coverageAt(fields, 'facts'),
          await coverageAt(fields, 'sums'),
        ];
        expect(counted).to.be.closeTo(full, 4 * Math.sqrt(a + b) + 0.005);
      },
    );
  }

  for (const [name, runs, fields] of [
    [
      'a rumor blocked by a cut edge',
      200,
      {
        nodes: { count: 8 },
        gossip: { mode: 'push', topology: 'line', messages: { count: 1 } },
        faults: CUT,
      },
    ],
    [
      'averaging on a grid',
      20,
      {
        nodes: { count: 36, inputs: { uniform: { min: 0, max: 1 } } },
        averaging: { protocol: 'push-sum', topology: 'grid' },
      },
    ],
  ] as const) {
    it(`sends about as many messages as a fully traced run: ${name}`, async () => {
      const sent = { facts: 0, sums: 0 };
      for (const level of ['facts', 'sums'] as const) {
        const config = configOf(
          { experiment: 'gossip', engine: 'sim', ...fields, trace: { level } },
          { folder: '.' },
        );
        for (let seed = 1; seed <= runs; seed++) {
          const trial = await simRunner(true)(config, seed);
          expect(trial.judgement.verdict, `${level}, seed ${seed}`).to.equal('pass');
          expect(trial.judgement.exercised.faults.cut?.effective).to.not.equal(0);
          sent[level] += measure(trial).measured['sent'] ?? 0;
        }
      }
      expect(sent.facts / sent.sums).to.be.within(0.87, 1.15);
    });
  }
});
