/** A test can start any fault and heal just that one, in both engines, and its stored run repeats it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { pick, Random } from '../../../pkg/core/random.ts';
import { search, type Cluster, type During, type InjectedEntry } from '../../../pkg/lab/index.ts';
import { quickOrLong } from '../../support/effort.ts';
import {
  ENGINES,
  errorOf,
  example,
  expectPass,
  fixture,
  runIn,
} from '../../support/experiments/during.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { expectMentions } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** A node passes a request's argument on to n2, which lists what it gets. */
const RELAY = `export default {
  state: () => ({ got: [] }),
  request(node, request) { node.send('n2', request.args); node.answer(request, true); },
  message(node, text) { node.state.got.push(text); },
};`;

/** Sends a message from n1 to n2, and then a second one from n3. Resolves to what n2 has once the second has arrived. */
async function relay({ request, until }: Cluster, text: string): Promise<string[]> {
  await request('n1', 'send', text);
  await request('n3', 'send', `after ${text}`);
  const { got } = await until('state', ({ n2 }) => n2.got.includes(`after ${text}`) && n2);
  return got.filter((each: string) => !each.startsWith('after'));
}

const AGREEMENT = {
  experiment: 'agreement',
  nodes: { inputs: [10, 20, 30, 40, 50] },
  agreement: { f: 2, stop: 'rounds', epsilon: 1e-9 },
  network: { delayMs: { min: 5, max: 20 } },
};

const deafenOneNode: During = async ({ inject, until }) => {
  const reconnect = await inject({ fault: 'partition', nodes: ['n5'], direction: 'in' });
  await until('decision', ({ n1 }) => n1 !== null, 60_000);
  await reconnect();
  // One round per network.resendMs would take over ten seconds.
  await until('decision', ({ n5 }) => n5 !== null, 5000);
};

for (const engine of ENGINES)
  describe(`cluster.inject (${engine})`, () => {
    const [run, inline] = [runIn(engine), inlineProtocols()];
    const drive = async (during: During) => {
      const fields = { nodes: { count: 3 }, protocol: { f: 1, settleMs: 50 } };
      const result = await run(inline(RELAY, fields), { during });
      expectPass(result);
      return result;
    };

    it('heals overlapping faults on one link independently, and healing twice is harmless', () =>
      drive(async (cluster) => {
        const first = await cluster.inject({ fault: 'cut', edges: ['n1 > n2'] });
        const second = await cluster.inject({ fault: 'cut', edges: ['n1 > n2'] });
        await first();
        await first();
        expect(await relay(cluster, 'a')).to.deep.equal([]);
        await second();
        await relay(cluster, 'b');
        expect(
          await cluster.until('state', ({ n2 }) => n2.got.includes('b') && n2.got),
        ).to.not.include('a');
      }));

    it('keeps a node paused until both of its pauses are healed', () =>
      drive(async ({ inject, nodes, request }) => {
        const paused = async () => Object.keys((await nodes.status.get('state')).errors);
        const first = await inject({ fault: 'pause', nodes: ['n2'] });
        const second = await inject({ fault: 'pause', nodes: ['n1', 'n2'] });
        await second();
        expect(await paused()).to.deep.equal(['n2']);
        expectMentions((await errorOf(request('n2', 'send', 'a', 50))).message, 'n2 stays paused');
        await first();
        expect(await paused()).to.deep.equal([]);
        await request('n1', 'send', 'b');
      }));

    it('holds messages until they are released, at the latest when the callback returns', async () => {
      const result = await drive(async (cluster) => {
        const release = await cluster.inject({ fault: 'hold', nodes: ['n1'] });
        expect(await relay(cluster, 'a')).to.deep.equal([]);
        await release();
        await cluster.until('state', ({ n2 }) => n2.got.includes('a'));
        await cluster.inject({ fault: 'hold' });
        await cluster.request('n1', 'send', 'b');
      });
      expect(result).to.have.nested.property('nodes[1].state.got').that.includes('b');
    });

    it('restarts one node while another stays cut off, and heal() then ends the rest', async () => {
      const { config } = await drive(async (cluster) => {
        const start = await cluster.inject({ fault: 'restart', nodes: ['n2'] });
        const reconnect = await cluster.inject({
          fault: 'partition',
          nodes: ['n1'],
          direction: 'out',
        });
        await start();
        expect(await relay(cluster, 'a')).to.deep.equal([]);
        await cluster.heal();
        await reconnect();
      });
      expect(config.faults.schedule.filter((entry) => 'forMs' in entry)).to.have.length(2);
    });

    it('kills a node that was paused twice', () =>
      drive(async ({ pause, restart, heal }) => {
        await pause('n2');
        await pause('n2');
        await restart('n2');
        await heal();
      }));

    it("lets a node that couldn't receive anything catch up at once", async () => {
      expectPass(await run(AGREEMENT, { during: deafenOneNode }));
    });
  });

function drawEntry(random: Random, canHold: boolean): InjectedEntry {
  const nodes = [pick(['n1', 'n2', 'n3', 'n4'], random)];
  return pick<InjectedEntry>(
    [
      { fault: pick(['pause', 'burn', 'restart'] as const, random), nodes },
      { fault: 'partition', nodes, direction: pick(['in', 'out'] as const, random) },
      { fault: 'cut', edges: [`${nodes[0]} ${pick(['>', '<>'], random)} n5`] },
      { fault: pick(['loss', 'duplicate', 'reorder'] as const, random), share: 0.3 },
      canHold ? { fault: 'hold', share: 0.5, nodes } : { fault: 'delay', ms: 30, nodes },
    ],
    random,
  );
}

const failWhileHolding: During = ({ inject }) =>
  inject({ fault: 'hold' }).then(() => expect.fail('mine'));

const restartLate: During = ({ until, restart }) =>
  until('decision', ({ n2 }) => n2).then(() => restart('n2'));

describe("a simulated test's stored run", () => {
  const [run, folder] = [runIn('sim'), temporaryFolders()];
  const store = {
    experiment: 'protocol',
    nodes: { count: 5 },
    network: { delayMs: { min: 1, max: 20 } },
    protocol: { file: example('store.mjs'), f: 2, settleMs: 100, load: { rate: 100, forMs: 300 } },
  };
  const membership = { experiment: 'gossip', nodes: { count: 5 }, membership: {}, forMs: 3000 };

  async function recordsOf(experiment: object | string, options: object) {
    const out = join(folder(), 'run');
    await run(experiment, { ...options, out });
    return { out, lines: readFileSync(join(out, 'trace.jsonl'), 'utf8').split('\n').slice(1) };
  }

  for (const [name, experiment] of Object.entries({ store, agreement: AGREEMENT, membership }))
    it(`repeats random overlapping faults (${name})`, async () => {
      for (let seed = 1; seed <= quickOrLong(4, 100); seed++) {
        const during: During = async ({ inject, sleep }) => {
          const random = Random.fromSeed(seed);
          const heals: (() => Promise<void>)[] = [];
          for (let step = 0; step < 8; step++) {
            if (heals.length > 0 && random.chance(0.4)) await pick(heals, random)();
            else
              await inject(drawEntry(random, name === 'store')).then(
                (heal) => heals.push(heal),
                String,
              );
            await sleep(random.integer(40));
          }
          expect(heals).to.not.have.length(0);
          for (const heal of heals) await heal();
        };
        const first = await recordsOf(experiment, { seed, during });
        const again = await recordsOf(join(first.out, 'config.yaml'), { seed });
        const place = first.lines.findIndex((line, i) => line !== again.lines[i]);
        expect(again.lines[place], `seed ${seed}`).to.equal(first.lines[place]);
      }
    });

  it('can be shrunk from its folder, as the error for its config says', async () => {
    const out = join(folder(), 'run');
    const forgetful = {
      experiment: 'protocol',
      nodes: { count: 2 },
      protocol: { file: fixture('forgetful.mjs') },
    };
    const { config } = await run(forgetful, { during: restartLate, out });
    expectMentions((await errorOf(search(config, { runs: 1 }))).message, 'config.yaml', '"out"');
    const { failure } = await search(join(out, 'config.yaml'), { runs: 1, jobs: 1 });
    expect(failure).to.include({ check: 'integrity' });
  });

  it('is saved even if the test fails while it holds messages', async () => {
    const out = join(folder(), 'run');
    expectMentions((await errorOf(run(store, { during: failWhileHolding, out }))).message, 'mine');
    expect((await run(join(out, 'config.yaml'))).exercised?.faults).to.have.property('hold');
  });
});
