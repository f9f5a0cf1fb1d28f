/** The `during` option of `run`, with real processes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { run, type Cluster, type RunOptions } from '../../../pkg/lab/index.ts';
import { errorOf } from '../../support/experiments/during.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { readResult, until } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const AGREEMENT = {
  experiment: 'agreement',
  nodes: { inputs: [1, 2, 3] },
  agreement: { f: 1 },
  network: { delayMs: 20 },
} as const;
const AVERAGE = join(REPO_ROOT, 'examples/average/average-fixed.yaml');

const never = () => new Promise(() => {});

/** Waits until the nodes' clocks have advanced by this much. */
async function outlast({ nodes }: Cluster, ms: number) {
  const now = async () => Number((await nodes.status.get('clock')).values['n1']);
  const start = await now();
  await until('the time to pass', async () => (await now()) > start + ms);
}

describe('the "during" callback', () => {
  const folder = temporaryFolders();

  it('saves its faults in the stored experiment', async () => {
    const out = join(folder(), 'run');
    const { verdict, summary } = await run(AGREEMENT, {
      out,
      async during({ partition, pause, restart, heal, crash }) {
        for (const fault of [partition, pause, restart]) {
          await fault('n2');
          await heal();
        }
        void crash('n2');
      },
    });
    expect(verdict, summary).to.equal('pass');
    const { schedule } = loadConfig({ file: join(out, 'config.yaml') }).faults;
    expect(schedule.map(({ fault }) => fault)).to.deep.equal([
      'partition',
      'pause',
      'restart',
      'crash',
    ]);
  });

  it("gets an error for a fault that can't be injected", async () => {
    let kept!: Cluster;
    const { verdict, summary, config } = await run(AGREEMENT, {
      async during(cluster) {
        kept = cluster;
        await cluster.crash('n1');
        expectMentions(
          (await errorOf(cluster.pause('n2', 'n9'))).message,
          'nodes[1]',
          'Unknown node',
        );
        expectMentions((await errorOf(cluster.pause('n1'))).message, 'n1 already crashed');
        expectMentions(
          (await errorOf(cluster.crash('n2'))).message,
          'f = 1',
          'faults.allowOverBudget',
        );
        expect(await errorOf(cluster.partition())).to.include({ code: 'ERR_FAULT' });
      },
    });
    expect(verdict, summary).to.equal('pass');
    expect(config.faults.schedule).to.have.lengthOf(1);
    expect(await errorOf(kept.pause('n2'))).to.include({ code: 'ERR_FAULT' });
  });

  for (const engine of ['tcp', 'sim'] as const) {
    it(`finishes a restart that it never heals (${engine})`, async () => {
      const options: RunOptions = { engine, during: ({ restart }) => restart('n1') };
      const { verdict, summary, config } = await run(AGREEMENT, options);
      expect(verdict, summary).to.equal('pass');
      expect(config.faults.schedule[0]).to.include({ fault: 'restart' });
    });
  }

  it('ends the run and its processes if it throws', async () => {
    const [out, mine] = [join(folder(), 'run'), new Error('mine')];
    const during = async ({ pause }: Cluster) => {
      await pause('n1');
      throw mine;
    };
    expect(await errorOf(run(AGREEMENT, { out, during }))).to.equal(mine);
    expect(readResult(out).verdict).to.equal('unknown');
    for (const id of ['n1', 'n2', 'n3']) {
      const [, pid] = /"pid":(\d+)/.exec(readFileSync(join(out, `logs/${id}.log`), 'utf8'))!;
      expect(() => process.kill(Number(pid), 0)).to.throw('ESRCH');
    }
  });

  for (const [what, experiment, set, text] of [
    ['never finishes', AGREEMENT, { 'master.runMs': 1000 }, 'master.runMs'],
    [
      'outlasts a run of fixed length and never finishes',
      AVERAGE,
      { 'master.runMs': 1000, 'protocol.forMs': 100 },
      'master.runMs',
    ],
    ['is never called', AGREEMENT, { 'master.joinMs': 1 }, 'never called'],
  ] as const) {
    it(`keeps the run from passing if it ${what}`, async () => {
      const out = join(folder(), 'run');
      const error = await errorOf(run(experiment, { out, set, during: never }));
      expect(error.code).to.equal('ERR_DURING');
      expect(error.message).to.include(text);
      expect(readResult(out).verdict).to.equal('unknown');
    });
  }

  it("doesn't delay an abort", async () => {
    const stop = new AbortController();
    const options: RunOptions = {
      signal: stop.signal,
      set: { 'master.runMs': 86_400_000 },
      during: () => (stop.abort('enough'), never()),
    };
    expect(await errorOf(run(AGREEMENT, options))).to.equal('enough');
  });

  it("can't wait for anything but the cluster in the simulator", async () => {
    const error = await errorOf(run(AGREEMENT, { engine: 'sim', during: never }));
    expectMentions(error.message, 'during', 'cluster.sleep', 'tcp');
  });

  it('can query a run after its fixed length, but not disturb it', async () => {
    const error = await errorOf(
      run(AVERAGE, {
        set: { 'protocol.forMs': 100 },
        during: (cluster) => outlast(cluster, 500).then(() => cluster.pause('n1')),
      }),
    );
    expectMentions(error.message, 'too late', '0.1 s');
  });

  it('keeps a run from settling', async () => {
    const { config, cutShort } = await run(AVERAGE, {
      set: { 'protocol.forMs': null, 'protocol.settleMs': 100 },
      async during(cluster) {
        await cluster.partition('n1');
        await outlast(cluster, 500);
        await cluster.heal();
      },
    });
    expect(cutShort).to.equal(undefined);
    expect(config.faults.schedule[0]).to.have.property('forMs').above(500);
  });

  for (const example of ['gossip', 'averaging', 'failure-detection', 'vectors', 'broadcast']) {
    longIf(example !== 'vectors')(`can query and crash a node in ${example}.yaml`, async () => {
      const { cutShort, cause, config } = await run(join(REPO_ROOT, `examples/${example}.yaml`), {
        engine: 'tcp',
        seed: 1,
        set: {
          faults: null,
          ...(example === 'broadcast' && { 'nodes.count': 3, 'broadcast.loadMs': 2000 }),
        },
        async during({ nodes, crash }) {
          await crash('n2');
          const { values, errors } = await nodes.status.get('port');
          expect(errors).to.deep.equal({});
          expect(Object.keys(values)).to.include('n1').and.not.include('n2');
        },
      });
      expect(cutShort, cause).to.equal(undefined);
      expect(config.faults.schedule).to.have.lengthOf(1);
    });
  }

  it("doesn't wait for a paused node's status, and gets a restarted node's saved round", async () => {
    await run(AGREEMENT, {
      async during(cluster) {
        await cluster.pause('n2');
        const { values, errors } = await cluster.nodes.status.get('round');
        expect(values).to.have.keys('n1', 'n3');
        expect(errors['n2']).to.include({ code: 'ERR_PAUSED' });
        await cluster.restart('n2');
        await cluster.heal();
        expect((await cluster.nodes.status.get('round')).values['n2']).to.be.a('number');
      },
    });
  });

  for (const [decision, expected] of [
    ['1', 'pass'],
    ['saved ?? 0', 'fail'],
  ]) {
    longIf(expected === 'pass')(
      `gives ${expected} for a protocol that decides ${decision} and restarts afterward`,
      async () => {
        const file = join(folder(), 'mine.mjs');
        writeFileSync(
          file,
          `export default { start(node, saved) { node.save(1); node.decide(${decision}); } };`,
        );
        const { verdict, summary } = await run(
          { experiment: 'protocol', nodes: { count: 3 }, protocol: { file, f: 1 } },
          {
            async during(cluster) {
              await outlast(cluster, 100);
              await cluster.restart('n1');
              await cluster.heal();
              await cluster.crash('n2');
              expectMentions((await errorOf(cluster.crash('n3'))).message, 'protocol.f');
            },
          },
        );
        expect(verdict, summary).to.equal(expected);
      },
    );
  }
});
