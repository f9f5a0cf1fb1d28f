/** `--swarm` varies a custom protocol's experiment without breaking what the file promises. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import type { ProtocolConfig } from '../../../pkg/kinds/protocol/schema.ts';
import { run, search } from '../../../pkg/lab/index.ts';
import { experimentOf } from '../../../pkg/lab/search/seed-experiment.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const example = (name: string) => join(REPO_ROOT, `examples/protocol/${name}.yaml`);

function variantsOf(name: string, ...sets: string[]) {
  const config = loadConfig({ file: example(name), overrides: { sets } });
  return Array.from(
    { length: 60 },
    (_, i) => experimentOf({ config, swarm: true, isSearch: false }, i + 1) as ProtocolConfig,
  );
}

const distinct = (values: readonly unknown[]) => [
  ...new Set(values.map((value) => JSON.stringify(value))),
];

const limitsOf = (...sets: string[]) =>
  distinct(variantsOf('store', ...sets).map(({ protocol }) => protocol.f));

const delaysOf = (...sets: string[]) =>
  variantsOf('incarnation', ...sets).map(({ network }) => network.delayMs);

describe('swarm testing of a custom protocol', () => {
  const [inline, folder] = [inlineProtocols(), temporaryFolders()];
  const OPTIONS = { seed: 1, runs: 60, jobs: 1, swarm: true };

  for (const [own, slower] of [
    ['{min: 1, max: 20}', [{ min: 1, max: 60 }, { mean: 15 }]],
    ['{mean: 5}', [{ min: 1, max: 20 }, { min: 1, max: 60 }, { mean: 15 }]],
  ] as const)
    it(`relaxes the deadline only for messages that are slower than ${own}`, () => {
      const relaxed = variantsOf('raft', `network.delayMs=${own}`)
        .filter(({ protocol }) => protocol.answerMs !== 5000)
        .map(({ network }) => network.delayMs);
      expect(distinct(relaxed)).to.have.members(distinct(slower));
    });

  it('fails a store that misses its deadline', async () => {
    const set = {
      'protocol.file': './store.mjs',
      'faults.random.partitions': 1,
      'protocol.answerMs': 200,
    };
    const { failure } = await search(example('primary-backup'), { ...OPTIONS, set, shrink: false });
    expect(failure).to.include({ check: 'termination' });
  });

  it('keeps the network that settleMs was set for, but adds delays if there are none', () => {
    expect(delaysOf()).to.deep.include(1).but.not.deep.include({ min: 1, max: 60 });
    expect(delaysOf('network.delayMs=0')).to.deep.include({ min: 1, max: 60 });
  });

  it('keeps f if the experiment lists crashes', () => {
    expect(limitsOf()).to.deep.equal(['2']);
    expect(limitsOf('faults.schedule=[]')).to.have.members(['1', '2']);
  });

  it('says in the verdict that a failure needed slower messages', async () => {
    const args = [example('averaging'), '--seed', '1', '--swarm', '--jobs', '1', '--quiet'];
    const { stdout } = await call('sim', [...args, '--out', join(folder(), 'search')]);
    expectMentions(stdout, 'FAIL', 'slower', 'network.delayMs');
  });

  it("doesn't blame slower messages for a failure that also shows without them", async () => {
    const code = `export default {
      start: (node) => node.broadcast(1),
      message(node) { if (node.now > 15) throw new Error('It took too long.'); },
    };`;
    const fields = { protocol: { forMs: 500 }, network: { delayMs: { min: 1, max: 20 } } };
    const config = loadConfig({ file: 'x.yaml', text: JSON.stringify(inline(code, fields)) });
    const seeds = Array.from({ length: 60 }, (_, i) => i + 1);
    const seed = seeds.find((each) =>
      JSON.stringify(experimentOf({ config, swarm: true, isSearch: false }, each).network).includes(
        '"max":60',
      ),
    );
    const { failure } = await search(inline(code, fields), { ...OPTIONS, seed, runs: 1 });
    expect(failure?.text).to.be.a('string').that.does.not.include('slower');
  });

  for (const [what, restartMs, isVacuous, verdict] of [
    ['vacuous if crashes lose every request in time', 20, true, 'unknown'],
    ['a failure if a request was late before a crash lost it', 200, false, 'fail'],
  ] as const)
    it(`counts a run as ${what}`, async () => {
      const protocol = { answerMs: 150, requests: [{ atMs: 10, node: 'n1', name: 'ping' }] };
      const faults = { schedule: [{ fault: 'restart', nodes: ['n1'], atMs: restartMs, forMs: 5 }] };
      const { checks } = await run(
        inline('export default { request() {} };', { protocol, faults }),
      );
      const finding = checks.find(({ name }) => name === 'termination');
      expect([finding?.verdict, finding?.vacuous === true]).to.deep.equal([verdict, isVacuous]);
    });

  it("doesn't count a run as vacuous if a crash loses one request and another is still open", async () => {
    const requests = ['n1', 'n2'].map((node) => ({ atMs: 10, node, name: 'ping' }));
    const protocol = { answerMs: 150, forMs: 100, requests };
    const faults = { schedule: [{ fault: 'restart', nodes: ['n1'], atMs: 20, forMs: 5 }] };
    const { checks } = await run(inline('export default { request() {} };', { protocol, faults }));
    const finding = checks.find(({ name }) => name === 'termination');
    expectMentions(finding?.detail ?? '', 'lost', 'deadline');
    expect([finding?.verdict, finding?.vacuous === true]).to.deep.equal(['unknown', false]);
  });
});
