/** Clicks the live view's buttons at random, against the real master and algorithms in virtual time. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { Random } from '../../../pkg/core/random.ts';
import { applyFaultRequest, parseFaultRequest } from '../../../pkg/lab/faults/injected-faults.ts';
import { quickOrLong } from '../../support/effort.ts';
import { hostedRun, type Intervention } from '../../support/master/virtual-run.ts';

const IDS = [1, 2, 3, 4, 5, 6, 7].map((i) => nodeId(`n${i}`));
const RANDOM = { crash: { probability: 0.03 } };
const agreement = (settings: object, faults = {}) => ({
  experiment: 'agreement',
  nodes: { count: 7 },
  agreement: { f: 3, maxRounds: 40, ...settings },
  network: { delayMs: { min: 20, max: 60 }, roundMs: 200 },
  master: { runMs: 20_000 },
  faults,
});

const EXPERIMENTS = {
  'random crashes': agreement({}, RANDOM),
  'a fixed number of rounds': agreement({ stop: 'rounds' }, RANDOM),
  'a crash plan': agreement({}, { plan: [{ node: 'n1', afterSends: 15 }] }),
  'a schedule': agreement(
    {},
    {
      schedule: [
        { fault: 'restart', nodes: ['n1'], atMs: 48, forMs: 150 },
        { fault: 'crash', nodes: ['n2'], atMs: 150 },
      ],
    },
  ),
  'a Byzantine node': agreement({ model: 'async-byzantine', f: 1 }, { liars: { nodes: ['n1'] } }),
  'synchronous rounds': agreement({ model: 'sync-crash', stop: 'rounds' }, RANDOM),
  'reliable broadcast': agreement({ model: 'async-witness', f: 2, maxRounds: 12 }),
};

/** @param clicks Times and buttons, such as `[100, 'crash:n1,n2']`. */
async function runWith(experiment: object, seed: number, clicks: (readonly [number, string])[]) {
  const refusals: string[] = [];
  const interventions = clicks.map(([atMs, click]): Intervention => [
    atMs,
    async (_nodes, _master, { faults }) => {
      const [fault, nodes] = click.split(':');
      try {
        await applyFaultRequest(
          parseFaultRequest({ fault, nodes: nodes?.split(',') }, IDS),
          faults!,
        );
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        refusals.push(error.message);
      }
    },
  ]);
  return { refusals, ...(await hostedRun(experiment, seed, ...interventions)) };
}

function randomClicks(random: Random, f: number) {
  const pick = <T>(items: T[]) => items[random.integer(items.length)]!;
  let atMs = 30;
  const clicks = Array.from({ length: 1 + random.integer(7) }, () => {
    const fault = pick(['crash', 'restart', 'restart', 'pause', 'partition', 'heal', 'heal']);
    const targets = fault === 'crash' || fault === 'restart' ? IDS.slice(0, f) : IDS;
    const share = pick([0.3, 0.3, 0.6, 1]);
    atMs += random.integer(pick([4, 30, 150]));
    return [atMs, `${fault}:${targets.filter(() => random.chance(share)).join()}`] as const;
  });
  return [...clicks, [atMs + 50, 'heal'] as const];
}

const inOrder = (clicks: string) =>
  clicks.split(' ').map((click, i) => [40 + 20 * i, click] as const);

describe('clicks in the live view', () => {
  for (const [name, experiment] of Object.entries(EXPERIMENTS))
    it(`pass and are saved, with ${name}`, async () => {
      let faults = 0;
      for (let seed = 1; seed <= quickOrLong(15, 400); seed++) {
        const clicks = randomClicks(Random.fromSeed(seed), experiment.agreement.f);
        const { result, injected } = await runWith(experiment, seed, clicks);
        const about = `seed ${seed}, ${clicks.join(' ')}`;
        const { schedule } = result.config.faults;
        const saved = schedule.slice(schedule.length - injected!.length);
        expect(
          result.checks.filter(({ verdict }) => verdict !== 'pass'),
          about,
        ).to.deep.equal([]);
        expect(
          saved.map(({ nodes }) => nodes),
          about,
        ).to.deep.equal(injected!.map(({ nodes }) => nodes));
        faults += saved.length;
      }
      expect(faults).to.be.above(0);
    });

  const plain = agreement({ stop: 'rounds' });

  for (const [clicks, fates] of Object.entries({
    'restart:n1 heal': ['gone n1', 'back n1'],
    'restart:n1 crash:n1 heal': ['gone n1'],
    'crash:n1 restart:n1,n2 heal': ['gone n1', 'gone n2', 'back n2'],
  }))
    it(`bring back only the right nodes after ${clicks}`, async () => {
      expect(await runWith(plain, 1, inOrder(clicks))).to.deep.include({ fates, refusals: [] });
    });

  for (const [clicks, refusal] of Object.entries({
    'crash:n1 pause:n1': 'n1 already crashed.',
    'crash:n1 pause:n1,n2': 'n1 already crashed.',
    'restart:n1 pause:n1 heal': 'n1 already crashed.',
    'crash:n1 partition:n1': 'n1 already crashed permanently. Select another node.',
  }))
    it(`are refused for a node that's down, as in ${clicks}`, async () => {
      const { refusals, injected } = await runWith(plain, 1, inOrder(clicks));
      expect(refusals).to.deep.equal([refusal]);
      expect(injected).to.have.lengthOf(1);
    });

  it('can partition a node that will restart', async () => {
    const { refusals } = await runWith(plain, 1, inOrder('restart:n1 partition:n1 heal'));
    expect(refusals).to.deep.equal([]);
  });

  it('count as a crash everywhere if a restart is never healed', async () => {
    const schedule = [{ fault: 'crash', nodes: ['n5'], atMs: 10 }];
    const watching = { experiment: 'gossip', nodes: { count: 7 }, membership: {} };
    const { result } = await runWith({ ...watching, faults: { schedule } }, 1, [
      [100, 'restart:n1'],
    ]);
    expect(result.verdict).to.equal('pass');
    expect(result.config.faults.schedule.map(({ fault }) => fault)).to.deep.equal([
      'crash',
      'crash',
    ]);
    expect(result.faults.map(({ kind }) => kind)).to.deep.equal(['crash', 'crash']);
    expect(result.exercised!.faults).to.deep.equal({
      crash: { planned: 2, began: 2, effective: 2 },
    });
  });

  it('can still exceed f, or leave the model if the experiment allows that', async () => {
    expect((await runWith(plain, 1, inOrder('crash:n1,n2,n3,n4'))).cause).to.include('quorum');
    const pause = (settings: object) =>
      runWith(agreement({ model: 'sync-crash', ...settings }), 1, inOrder('pause:n1 heal'));
    expect((await pause({})).refusals.join()).to.include('outsideModel');
    expect((await pause({ outsideModel: 'label' })).injected).to.have.lengthOf(1);
  });

  it('give way to a random crash that happens at the same moment', async () => {
    let refused = 0;
    for (let atMs = 29; atMs <= 45; atMs += 2) {
      const { result, refusals } = await runWith(EXPERIMENTS['random crashes'], 97, [
        [atMs, 'crash:n1,n2,n3'],
      ]);
      expect(result.verdict, `${atMs} ms`).to.equal('pass');
      refused += refusals.length;
    }
    expect(refused).to.be.above(0);
  });
});
