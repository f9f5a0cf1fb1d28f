/** Any fault that an experiment type tolerates can be scheduled or random, and a correct algorithm survives it. */
import { expect } from 'chai';
import { configOf } from '../../../pkg/config/load.ts';
import { BASE_EXPERIMENTS } from '../../support/experiments/base-experiments.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';

const SEEDS = process.env['TEST_LONG'] === undefined ? 12 : 300;

const random = (...names: readonly string[]) =>
  names.map((name) => ({ random: { [name]: 2, lastMs: 200 } }));
const scheduled = (...entries: readonly object[]) =>
  entries.map((entry) => ({ schedule: [{ nodes: 1, atMs: 5, ...entry }] }));
const EVERY_TYPE = random('crashes', 'restarts', 'pauses', 'partitions', 'splits', 'cuts', 'all');

const TOLERATED: Readonly<Record<string, readonly object[]>> = {
  'agreement async-crash': EVERY_TYPE,
  'agreement async-witness': random('crashes', 'pauses', 'all'),
  'agreement sync-crash': random('crashes', 'all'),
  vectors: [
    ...random('crashes', 'pauses', 'partitions', 'restarts', 'all'),
    ...scheduled(
      { fault: 'crash' },
      { fault: 'pause', forMs: 50 },
      { fault: 'burn', forMs: 50 },
      { fault: 'delay', ms: 30 },
      { fault: 'duplicate', share: 0.5 },
      { fault: 'reorder', share: 0.5 },
    ),
  ],
  clocks: [
    ...random('crashes', 'all'),
    { random: { crashes: 1, forMs: 4000 } },
    ...scheduled({ fault: 'crash' }, { fault: 'duplicate', share: 0.5 }),
  ],
  'gossip reliable': random('crashes', 'cuts'),
  'gossip push on a graph': random('crashes', 'cuts'),
  'broadcast direct': random('crashes', 'pauses', 'partitions', 'splits', 'cuts', 'all'),
};

const load = (name: string, faults: object) =>
  configOf({ ...BASE_EXPERIMENTS[name], faults }, { folder: '.' });

describe('a tolerated fault', () => {
  for (const [name, list] of Object.entries(TOLERATED)) {
    for (const faults of list) {
      it(`causes no failure in "${name}", and replays from the stored experiment: ${JSON.stringify(faults)}`, async () => {
        const config = load(name, faults);
        let tested = 0;
        for (let seed = 1; seed <= SEEDS; seed++) {
          const { result, records } = await simulateResult(config, seed);
          expect(
            result.checks.filter(({ verdict }) => verdict === 'fail'),
            `seed ${seed}`,
          ).to.deep.equal([]);
          if (result.verdict === 'pass' && result.faults.length > 0) tested += 1;
          if (seed > 3) continue;
          const replay = await simulateResult(configOf(result.config, { folder: '.' }), seed);
          expect(replay.records.slice(1)).to.deep.equal(records.slice(1));
        }
        expect(tested).to.be.above(SEEDS / 5);
      });
    }
  }
});

describe('a fault outside the fault model', () => {
  for (const [name, faults, reason] of [
    ['agreement sync-crash', random('pauses'), 'keep up'],
    ['agreement async-witness', random('cuts', 'restarts'), 'arrive'],
    ['vectors', scheduled({ fault: 'crash', nodes: 2 }), 'vectors.f'],
    ['clocks', [...random('pauses'), ...scheduled({ fault: 'delay', ms: 5 })], 'known time'],
    [
      'agreement async-byzantine',
      [{ liars: { nodes: 'f' }, random: { crashes: 1 } }],
      'agreement.f',
    ],
  ] as const) {
    it(`is rejected in the "${name}" experiment with an error that mentions "${reason}"`, () => {
      for (const each of faults) expect(() => load(name, each)).to.throw(reason);
    });
  }
});
