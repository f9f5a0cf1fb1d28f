/** What agreement experiments report about rounds, random rules, and random graphs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import Papa from 'papaparse';
import { explore, run } from '../../../pkg/lab/index.ts';
import { Realm } from '../../../pkg/user-code/sandbox/realm.ts';
import { expectLabError } from '../../support/experiments/refusal.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const FAILING_LINKS = join(REPO_ROOT, 'examples/own-rule/failing-links.mjs');
const INPUTS = [0, 10, 20, 30, 40, 50];

const simulate = (agreement: object, seed: number, out?: string) =>
  run<'agreement'>({ experiment: 'agreement', nodes: { inputs: INPUTS }, agreement } as never, {
    engine: 'sim',
    seed,
    ...(out !== undefined && { out }),
  });

const errorOf = (promise: Promise<unknown>) =>
  promise.then(
    () => undefined,
    (error: unknown) => error,
  );

describe('roundsToAgreement', () => {
  const folder = temporaryFolders();

  it('is the first round whose spread is within epsilon, and rounds after the last decision are marked partial', async () => {
    let partial = 0;
    for (let seed = 1; seed <= 10; seed++) {
      const { rounds, roundsToAgreement, nodes } = await simulate({ f: 1, epsilon: 0.001 }, seed);
      expect(roundsToAgreement).to.equal(rounds.findIndex(({ spread }) => spread <= 0.001));
      const decided = Math.max(...nodes.map(({ round }) => round ?? 0));
      for (const round of rounds) expect(round.partial === true).to.equal(round.round > decided);
      partial += rounds.length - 1 - decided;
    }
    expect(partial).to.be.above(0);
  });

  it('is the last round that rounds.csv marks as complete', async () => {
    const out = join(folder(), 'run');
    const { rounds, roundsToAgreement } = await simulate({ f: 1, epsilon: 0.001 }, 7, out);
    await call('report', [out, '--to', 'csv']);
    const text = readFileSync(join(out, 'rounds.csv'), 'utf8');
    const { data } = Papa.parse<Record<string, number>>(text, {
      header: true,
      dynamicTyping: true,
    });
    const complete = data.filter(({ partial }) => partial === 0).map(({ round }) => round!);
    expect(Math.max(...complete))
      .to.equal(roundsToAgreement)
      .and.be.below(rounds.length - 1);
  });
});

const onRing = (settings: object) => ({
  model: 'sync-graph',
  f: 0,
  topology: 'ring',
  epsilon: 1,
  rule: { file: FAILING_LINKS, settings },
});

const valuesWith = async (seed: number) => {
  const { verdict, rounds } = await simulate(onRing({ step: 0.25, failure: 0.5 }), seed);
  expect(verdict).to.equal('pass');
  return rounds[5]!.values;
};

describe('an averaging rule with settings and random numbers', () => {
  it('computes the expected weighted average when its link failure probability is 0', async () => {
    const { rounds } = await simulate(onRing({ step: 0.25, failure: 0 }), 1);
    const expected = INPUTS.map((x, i) => x / 2 + (INPUTS.at(i - 1)! + INPUTS[(i + 1) % 6]!) / 4);
    expect(Object.values(rounds[1]!.values)).to.deep.equal(expected);
  });

  it('gives the same values for the same seed, and different values for a different seed', async () => {
    expect(await valuesWith(1))
      .to.deep.equal(await valuesWith(1))
      .and.not.deep.equal(await valuesWith(2));
  });

  it('gives the same values after many other files have been loaded', async () => {
    const before = await valuesWith(1);
    for (let file = 0; file < 20; file++) Realm.of(`exports.file = ${file};`);
    expect(await valuesWith(1)).to.deep.equal(before);
  });

  it("is rejected by the model checker, which can't try every random number", async () => {
    const file = join(REPO_ROOT, 'test/fixtures/verdicts/noisy-rule.mjs');
    const agreement = { f: 1, epsilon: 0.5, stop: 'rounds', rule: { file, factor: '1/2' } };
    const error = await errorOf(
      Promise.resolve().then(() =>
        explore({ experiment: 'agreement', nodes: { inputs: [0, 0, 1] }, agreement } as never),
      ),
    );
    expectLabError(error, 'ERR_EXPLORE', 'random');
  });
});

const onGraph = (probability: number, more: object = {}) => ({
  model: 'sync-graph',
  f: 0,
  topology: { kind: 'erdos-renyi', probability, ...more },
});

const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8];

const sizesOf = async (agreement: object) =>
  new Set(
    await Promise.all(SEEDS.map(async (seed) => (await simulate(agreement, seed)).graph?.edges)),
  );

describe('a random graph in an agreement experiment', () => {
  it('differs between runs unless the topology has a seed', async () => {
    expect((await sizesOf(onGraph(0.8, { seed: 1 }))).size).to.equal(1);
    expect((await sizesOf(onGraph(0.8))).size).to.be.above(1);
  });

  it("is rejected or labeled as outside the model if it's disconnected", async () => {
    const agreement = onGraph(0.45, { seed: 'run' });
    let disconnected = 0;
    for (const seed of SEEDS) {
      const { graph, outsideModel } = await simulate({ ...agreement, outsideModel: 'label' }, seed);
      expect(outsideModel !== undefined).to.equal(graph?.diameter === null);
      if (outsideModel === undefined) continue;
      disconnected += 1;
      expectLabError(await errorOf(simulate(agreement, seed)), 'ERR_CONFIG', seed, 'outsideModel');
    }
    expect(disconnected).to.be.above(0);
  });
});
