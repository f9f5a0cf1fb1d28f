/** The integration tests that people write first. Each one runs unchanged in both engines. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Result } from '../../../pkg/lab/index.ts';
import {
  ENGINES,
  example,
  expectPass,
  fixture,
  runIn,
  TICKS,
} from '../../support/experiments/during.ts';
import { longIf } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const all =
  <V>(holds: (value: V) => boolean) =>
  (values: Readonly<Record<string, V>>) =>
    Object.values(values).every(holds);
const leader = (aboveTerm: number) => (states: object) =>
  Object.entries(states).find(([, { role, term }]) => role === 'leader' && term > aboveTerm);
const settings = { heartbeatMs: 100, electionMs: 600 };
const five = (protocol: object) => ({
  experiment: 'protocol',
  nodes: { count: 5 },
  protocol: { f: 2, settings, ...protocol },
});
const election = five({ file: example('raft-election.ts'), settleMs: 100 });
const raft = five({ file: example('raft.ts') });
const store = {
  experiment: 'protocol',
  nodes: { count: 3 },
  protocol: { file: example('store.mjs') },
};

for (const engine of ENGINES)
  describe(`a test of a custom protocol (${engine})`, () => {
    const run = runIn(engine);

    it('elects another leader after a crash', async () => {
      expectPass(
        await run(election, {
          async during({ until, crash }) {
            const [first, { term }] = await until('state', leader(0));
            await crash(first);
            const [second] = await until('state', leader(term));
            expect(second).to.not.equal(first);
          },
        }),
      );
    });

    longIf(engine === 'tcp')('makes an isolated leader step down', async () => {
      expectPass(
        await run(election, {
          async during({ until, partition, heal }) {
            const [first, { term }] = await until('state', leader(0));
            await partition(first);
            await until('state', leader(term));
            await heal();
            await until('state', (states) => states[first].term > term);
          },
        }),
      );
    });

    longIf(engine === 'tcp')('reads on one node what was written on another', async () => {
      const result = await run(store, {
        async during({ request }) {
          expect(await request('n1', 'write', { key: 'x', value: 7 })).to.equal(true);
          expect(await request('n3', 'read', { key: 'x' })).to.equal(7);
        },
      });
      expectPass(result);
      expect(result.checks.filter(({ skipped }) => !skipped).map(({ name }) => name)).to.include(
        'linearizable',
      );
    });

    longIf(engine === 'tcp')('holds a write in a minority until the partition heals', async () => {
      expectPass(
        await run(raft, {
          async during({ request, partition, heal }) {
            await partition('n1', 'n2');
            let isDone = false;
            const held = request('n1', 'write', { key: 'x', value: 1 }, 30_000).finally(
              () => (isDone = true),
            );
            await request('n3', 'write', { key: 'x', value: 2 });
            expect(isDone).to.equal(false);
            await heal();
            await held;
            expect(await request('n4', 'read', { key: 'x' })).to.equal(1);
          },
        }),
      );
    });

    longIf(engine === 'tcp')('converges after writes on both sides of a partition', async () => {
      const set = {
        experiment: 'protocol',
        nodes: { count: 4 },
        protocol: { file: fixture('set.mjs'), settleMs: 200 },
      };
      expectPass(
        await run(set, {
          async during({ request, partition, heal, until }) {
            await partition('n1', 'n2');
            await request('n1', 'add', { item: 'a' });
            await request('n4', 'add', { item: 'b' });
            await until('state', ({ n2, n3 }) => `${n2.items}` === 'a' && `${n3.items}` === 'b');
            await heal();
            await until(
              'state',
              all(({ items }: { items: string[] }) => items.join() === 'a,b'),
            );
          },
        }),
      );
    });

    it('continues from its saved state in Python', async () => {
      const ticks = {
        experiment: 'protocol',
        nodes: { count: 2 },
        protocol: { program: TICKS },
      };
      expectPass(
        await run(ticks, {
          async during({ request, restart, heal, until }) {
            const before = await until('state', ({ n2 }) => n2.ticks >= 50 && n2.ticks);
            await restart('n2');
            await heal();
            expect(await request('n2', 'get')).to.be.at.least(before);
          },
        }),
      );
    });

    it('is caught losing a write, which the simulator repeats', async () => {
      // This store doesn't save its data.
      const result = await run(store, {
        async during({ request, restart, heal }) {
          await request('n1', 'write', { key: 'x', value: 1 });
          await restart('n1', 'n2', 'n3');
          await heal();
          await request('n2', 'read', { key: 'x' });
        },
      });
      expect(result.verdict, result.summary).to.equal('fail');
      expect(await runIn('sim')(result.config)).to.include({ verdict: 'fail' });
    });
  });

for (const engine of ENGINES)
  describe(`a test of a built-in algorithm (${engine})`, () => {
    const run = runIn(engine);

    it('declares a paused node dead, and takes it back', async () => {
      expectPass(
        await run(
          { experiment: 'gossip', nodes: { count: 4 }, membership: {} },
          {
            async during({ pause, heal, until }) {
              await pause('n3');
              await until(
                'members',
                all(({ n3 }) => n3 === 'dead'),
              );
              await heal();
              await until(
                'members',
                ({ n1, n2 }) => n1!['n3'] === 'alive' && n2!['n3'] === 'alive',
              );
            },
          },
        ),
      );
    });

    longIf(engine === 'tcp')('converges on the mean', async () => {
      expectPass(
        await run(
          { experiment: 'gossip', nodes: { inputs: [0, 10, 20, 30] }, averaging: {} },
          {
            during: ({ until }) =>
              until(
                'value',
                all((value: number) => Math.abs(value - 15) < 0.1),
              ),
          },
        ),
      );
    });

    longIf(engine === 'tcp')('shows its decisions', async () => {
      let decisions;
      const result = await run(join(REPO_ROOT, 'config.yaml'), {
        set: { 'faults.crash.probability': 0 },
        async during({ until }) {
          decisions = await until(
            'decision',
            (values) => all((value) => value !== null)(values) && values,
          );
        },
      });
      expect(decisions).to.deep.equal(
        Object.fromEntries(
          (result as Result<'agreement'>).nodes.map(({ id, decision }) => [id, decision]),
        ),
      );
    });
  });
