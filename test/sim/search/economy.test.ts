/** Optimizations that skip work in simulation testing and tracing must not change the results. */
import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { run } from '../../../pkg/lab/index.ts';
import { experimentOf } from '../../../pkg/lab/search/seed-experiment.ts';
import { minimize } from '../../../pkg/lab/search/minimize.ts';
import { searchSeedRange } from '../../../pkg/lab/search/search.ts';
import { leanOf, simRunner, type Trial } from '../../../pkg/lab/search/trial.ts';
import { readTrace } from '../../../pkg/trace/read.ts';
import { quickOrLong } from '../../support/effort.ts';
import { protocolRunner } from '../../support/experiments/own-protocol.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const example = (name: string, ...sets: string[]) =>
  loadConfig({ file: `examples/protocol/${name}.yaml`, overrides: { engine: 'sim', sets } });

const findings = ({ judgement }: Trial) =>
  judgement.checks.filter(({ name }) => name !== 'determinism');

const simulate = simRunner(false);

describe('simulation testing', () => {
  const folder = temporaryFolders();

  for (const [name, ...sets] of [
    ['raft'],
    ['raft', 'protocol.settings.bug=log not saved'],
    ['pbft', 'protocol.settings.bug=quorum'],
  ]) {
    it(`gets the same results with and without the determinism check for ${[name, ...sets].join(', ')}`, async () => {
      for (let seed = 1; seed <= quickOrLong(3, 10); seed++) {
        const config = experimentOf(
          { config: example(name!, ...sets), swarm: false, isSearch: false },
          seed,
        );
        const lean = await simulate(leanOf(config, [])!, seed);
        expect(findings(lean)).to.deep.equal(findings(await simulate(config, seed)));
      }
    });
  }

  it('counts the runs that skip the determinism check, and skips none if that check is requested', async () => {
    const options = {
      config: example('averaging'),
      firstSeed: 1,
      runs: 22,
      swarm: false,
      fast: false,
      run: simulate,
    };
    expect((await searchSeedRange(options)).leanRuns).to.equal(20);
    expect((await searchSeedRange({ ...options, check: 'determinism' })).leanRuns).to.equal(0);
  });

  const split = loadConfig({ file: 'examples/controls/async-crash-split.yaml', overrides: {} });
  const failingSeed = async () =>
    (
      await searchSeedRange({
        config: split,
        firstSeed: 1,
        runs: 300,
        swarm: false,
        fast: false,
        run: simulate,
      })
    ).failed!;

  it('shrinks a failure to the same test case with and without parallel workers', async () => {
    const options = { config: split, seed: await failingSeed(), run: simulate };
    const alone = await minimize(options);
    expect(alone?.tries).to.be.above(3);
    expect(await minimize({ ...options, workers: { count: 3, fast: false } })).to.deep.equal(alone);
  });

  it('reports the failure even if there is no time to shrink it', async () => {
    const workers = { count: 1, fast: false };
    const found = await minimize({
      config: split,
      seed: await failingSeed(),
      run: simulate,
      workers,
      seconds: 0,
    });
    expect(found).to.include({ outOfTime: true });
  });

  for (const engine of ['sim', 'tcp'] as const) {
    it(`stores a large state as patches in the trace, and reconstructs it in full (${engine})`, async () => {
      const base = folder();
      writeFileSync(
        join(base, 'log.mjs'),
        `export default {
          state: () => ({ log: Array.from({ length: 2000 }, (_, i) => i) }),
          start: (node) => node.after(1, 'tick'),
          timer(node) { node.state.log.push(7) < 2100 ? node.after(1, 'tick') : node.decide(); },
          invariants: { whole: ({ nodes }) => nodes.every(({ state }) => state.log[1999] === 1999) },
        };`,
      );
      const out = join(base, 'run');
      const experiment = {
        experiment: 'protocol',
        protocol: { file: './log.mjs' },
        nodes: { count: 2 },
      } as const;
      const { verdict } = await run(experiment, { engine, baseFolder: base, out });
      const states = [...readTrace(join(out, 'trace.jsonl'))].filter(
        ({ kind, node }) => kind === 'state' && node === 'n1',
      );
      expect(verdict).to.equal('pass');
      expect(states.map(({ state }) => Object(state).log.length)).to.deep.equal(
        Array.from({ length: 101 }, (_, i) => 2000 + i),
      );
      expect(statSync(join(out, 'trace.jsonl')).size).to.be.below(100_000);
    });
  }
});

describe('a message in the simulator', () => {
  const runProtocol = protocolRunner();

  it('is copied for each receiver, using ordinary arrays and objects', async () => {
    const { verdict } = await runProtocol(`export default {
      start(node) { if (node.self === 'n1') { node.broadcast({ list: [1] }); node.decide(); } },
      message(node, m) {
        if (m.list.push(2) !== 2 || !(m.list instanceof Array && m instanceof Object)) throw new Error('shared');
        node.decide();
      },
    };`);
    expect(verdict).to.equal('pass');
  });
});
