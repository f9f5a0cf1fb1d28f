/** In the simulator, a seed repeats a whole test, and its stored experiment repeats the run without the callback. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random, pick } from '../../../pkg/core/random.ts';
import { search, type During, type LabError, type RunOptions } from '../../../pkg/lab/index.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import {
  ENGINES,
  example,
  expectPass,
  fixture,
  runIn,
  TICKS,
} from '../../support/experiments/during.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const run = runIn('sim');

const five = (protocol: object, more: object = {}) => ({
  experiment: 'protocol',
  nodes: { count: 5 },
  protocol,
  ...more,
});
const settings = { heartbeatMs: 50, electionMs: 150 };
const RAFT = { file: example('raft.ts'), f: 2, answerMs: 2000, settings };
const network = { delayMs: { min: 1, max: 20 } };
const load = { rate: 20, forMs: 500, operations: { read: 1, write: 1 }, keys: 1 };

const EXPERIMENTS = {
  Raft: five(RAFT),
  'Raft with a load and loss': five({ ...RAFT, load }, { network: { ...network, loss: 0.05 } }),
  'Raft with random faults': five({ ...RAFT, load }, { faults: { random: { partitions: 2 } } }),
  'a store that leaves requests unanswered': five({ file: example('store.mjs'), answerMs: 300 }),
  Python: five({ program: TICKS, answerMs: 500 }),
  agreement: { experiment: 'agreement', nodes: { count: 7 }, agreement: { f: 3 }, network },
  membership: { experiment: 'gossip', nodes: { count: 5 }, membership: {} },
  averaging: { experiment: 'gossip', nodes: { count: 5 }, averaging: {} },
};

function ignoreRefusal(error: LabError): void {
  if (!['ERR_FAULT', 'ERR_REQUEST'].includes(error.code)) throw error;
}

const randomScenario =
  (seed: number): During =>
  async (cluster) => {
    const random = Random.fromSeed(seed);
    const anyNode = (): string => `n${1 + random.integer(5)}`;
    const steps = ['restart', 'pause', 'partition', 'heal', 'heal', 'sleep', 'ask', 'ask'] as const;
    const pending: Promise<unknown>[] = [];
    for (let value = 0; value < 12; value++) {
      const step = pick(steps, random);
      if (step === 'sleep') await cluster.sleep(20 * random.integer(20));
      else if (step === 'heal') await cluster.heal();
      else if (step !== 'ask') await cluster[step](anyNode()).catch(ignoreRefusal);
      else
        for (const name of ['write', 'read', 'read'])
          pending.push(
            cluster.request(anyNode(), name, { key: 'k1', value }, 500).catch(ignoreRefusal),
          );
    }
    await cluster.heal();
    await Promise.all(pending);
  };

/** Restarts a Raft node that has just voted, and returns the check that failed. */
const failureAfterRestart = (bug: string | undefined, seed: number): Promise<unknown> =>
  run(
    five(
      { ...RAFT, f: 1, settings: { ...settings, bug } },
      { nodes: { count: 3 }, network: { delayMs: { min: 1, max: 40 } } },
    ),
    {
      seed,
      async during({ until, restart, heal, sleep }) {
        const voter = await until('state', (states) =>
          Object.keys(states).find((id) => (states[id].votedFor ?? id) !== id),
        );
        await restart(voter);
        await heal();
        await sleep(200);
      },
    },
  ).then(({ checks }) => checks.find(({ verdict }) => verdict === 'fail')?.name);

describe('a simulated test', () => {
  const [folder, inline] = [temporaryFolders(), inlineProtocols()];

  async function traced(experiment: object | string, options: RunOptions) {
    const out = join(folder(), 'run');
    await run(experiment, { ...options, out });
    return { out, trace: readFileSync(join(out, 'trace.jsonl'), 'utf8') };
  }

  for (const [name, experiment] of Object.entries(EXPERIMENTS))
    longIf(name === 'Python')(
      `repeats its trace from its seed and from its stored experiment, for ${name}`,
      async () => {
        for (let seed = 1; seed <= quickOrLong(1, 20); seed++) {
          const options = { seed, during: randomScenario(seed), set: { 'trace.level': 'full' } };
          const { out, trace } = await traced(experiment, options);
          expect(trace).to.include('"kind":"fault"');
          expect((await traced(experiment, options)).trace === trace, `seed ${seed}`).to.equal(
            true,
          );
          const replay = await traced(join(out, 'config.yaml'), { seed });
          expect(replay.trace === trace, `the replay of seed ${seed}`).to.equal(true);
        }
      },
    );

  for (const engine of ENGINES)
    longIf(engine === 'tcp')(
      `repeats and shrinks a fault that came after the nodes had finished (${engine})`,
      async () => {
        const forgetful = five({ file: fixture('forgetful.mjs') }, { nodes: { count: 2 } });
        const { verdict, config } = await runIn(engine)(forgetful, {
          async during({ until, sleep, restart }) {
            await until('decision', ({ n1, n2 }) => n1 && n2);
            await sleep(200);
            await restart('n2');
          },
        });
        expect(verdict).to.equal('fail');
        const { failure } = await search(config, { runs: 1, jobs: 1 });
        expect(failure).to.include({ check: 'integrity' });
      },
    );

  it('finds a forgotten vote in a loop over seeds, and passes without the bug', async () => {
    const seeds = Array.from({ length: 10 }, (_, i) => i + 151);
    const failures = (bug?: string) =>
      Promise.all(seeds.map((seed) => failureAfterRestart(bug, seed)));
    expect(await failures('vote not saved')).to.include('one leader per term');
    expect(new Set(await failures())).to.have.keys([undefined]);
  });

  it("keeps concurrent tests of a Python protocol out of each other's way", async () => {
    const ticks = five({ program: TICKS }, { nodes: { count: 1 } });
    const naps = 10;
    const during: During = async ({ sleep, request }) => {
      for (let i = 0; i < naps; i++) await sleep(21);
      expect(await request('n1', 'get')).to.equal(naps);
    };
    for (const result of await Promise.all([1, 2].map((seed) => run(ticks, { seed, during }))))
      expectPass(result);
  });

  it("leaves Byzantine nodes out of a condition's values", async () => {
    const code =
      'export default { start(node) { node.broadcast(1); node.decide(1); }, message() {} };';
    const faults = { liars: { nodes: ['n2'], strategy: 'silent' } };
    const result = await run(inline(code, { protocol: { f: 1 }, faults }), {
      during: async ({ until }) =>
        expect(await until('decision', Object.keys)).to.deep.equal(['n1']),
    });
    expectPass(result);
  });
});

const status: During = ({ request }) => request('n1', 'status');
const mixed: During = ({ request }) =>
  Promise.all(['write', 'read', 'status'].map((name) => request('n1', name, { key: 'x' })));

describe('a request that is neither a read nor a write', () => {
  const inline = inlineProtocols();
  const unshared = `export default {
    state: () => ({}),
    request(node, { id, name, args }) {
      if (name === 'write') node.state[args.key] = args.value;
      node.answer(id, name === 'read' ? (node.state[args.key] ?? null) : true);
    },
  };`;
  const linearizable = async (count: number, protocol: object, during: During) => {
    const { checks } = await run(inline(unshared, { nodes: { count }, protocol }), { during });
    return checks.find(({ name }) => name === 'linearizable');
  };

  it("doesn't let a load's stale reads pass", async () => {
    expect(await linearizable(3, { load }, () => {})).to.include({ verdict: 'fail' });
    expect(await linearizable(3, { load }, status)).to.include({ verdict: 'unknown' });
  });

  it('is allowed if the load has custom operations', async () => {
    const counter = { load: { ...load, operations: { read: 1, add: 1 } } };
    expect(await linearizable(3, counter, status)).to.equal(undefined);
  });

  it('skips the key that it names', async () => {
    expect((await linearizable(3, {}, mixed))?.detail).to.match(/other than read.*x/);
    expect(await linearizable(3, {}, status)).to.equal(undefined);
  });
});

describe("a request's time limit", () => {
  it("must be a number, and a wrong one doesn't look like a failed request", async () => {
    let thrown: unknown;
    const during: During = async ({ request }) => {
      thrown = await request('n1', 'read', { key: 'x' }, { timeoutMs: 500 } as never).catch(
        (error) => error,
      );
    };
    await run(five(RAFT), { during });
    expect(thrown).to.be.instanceOf(TypeError);
  });
});
