/** A verdict says why, and its advice works if you follow it. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search, type Result } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { readFileSync, writeFileSync } from 'node:fs';
import { call } from '../../support/processes/tcp-run-command.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const inline = inlineProtocols();
const OPTIONS = { engine: 'sim', seed: 1 } as const;
const CONFIG = join(REPO_ROOT, 'config.yaml');

const checkOf = ({ checks }: Result, name: string) => checks.find((check) => check.name === name)!;

/** Deadlocks if a single message is lost. */
const exchange = (startMs: number, more = '') => `export default {
  state: () => ({ heard: 0 }),
  start(node) { if (${startMs} === 0) node.broadcast('x'); else node.after(${startMs}, 'go'); },
  timer(node) { node.broadcast('x'); },
  message(node) { if (++node.state.heard === node.peers.length) node.decide(1); },
  ${more}
};`;

const fields = (schedule: readonly object[], protocol: object = {}) => ({
  nodes: { count: 3 },
  network: { delayMs: { min: 1, max: 10 } },
  protocol,
  faults: { schedule },
});

describe('the summary of an inconclusive run', () => {
  it('says that no fault started', async () => {
    const late = fields([{ fault: 'pause', nodes: ['n1'], atMs: 900, forMs: 5 }]);
    const { verdict, summary } = await run(inline(exchange(0), late), OPTIONS);
    expect(verdict).to.equal('unknown');
    expect(summary).to.include('before any scheduled fault started');
  });

  it("says that the user's check threw an error", async () => {
    const source = exchange(0, 'checks: { mine: () => null.field },');
    expect((await run(inline(source, fields([])), OPTIONS)).summary).to.include('TypeError');
  });

  it('names a fault that never heals, and passes once it does', async () => {
    const partition = { fault: 'partition', nodes: ['n1', 'n2'], atMs: 5 };
    const endless = await run(CONFIG, { ...OPTIONS, set: { faults: { schedule: [partition] } } });
    expectMentions(endless.summary!, 'n1 and n2 never healed', 'forMs');
    const set = { faults: { schedule: [{ ...partition, forMs: 100 }] } };
    expect(await run(CONFIG, { ...OPTIONS, set })).to.include({ verdict: 'pass' });
  });

  it("says that a custom protocol's fault never healed", async () => {
    const endless = fields([{ fault: 'partition', nodes: ['n1'], atMs: 0 }]);
    expect((await run(inline(exchange(0), endless), OPTIONS)).summary).to.include('never healed');
  });

  it('names only the limit if the network is just slow', async () => {
    const { summary } = await run(CONFIG, { ...OPTIONS, set: { 'network.delayMs': 60_000 } });
    expect(summary).to.include('master.runMs').and.not.include('forMs');
  });
});

describe('the advice for a partition that came too late', () => {
  for (const [startMs, forMs] of [
    [0, 200],
    [2000, 200],
    [20, 2],
  ] as const)
    it(`makes ${forMs} ms hit the work that starts at ${startMs} ms`, async () => {
      const late = fields([{ fault: 'partition', nodes: ['n3'], atMs: 5000, forMs }]);
      const experiment = inline(exchange(startMs), late);
      const { advice = '' } = checkOf(await run(experiment, OPTIONS), 'faults');
      const set = Object.fromEntries(
        [...advice.matchAll(/'(\S+)=(\d+)'/g)].map(([, key, ms]) => [key, Number(ms)]),
      );
      expect(await run(experiment, { ...OPTIONS, set })).to.include({ verdict: 'fail' });
    });
});

const partitionFor = (forMs: number) => [{ fault: 'partition', nodes: ['n1'], atMs: 0, forMs }];

describe('a check that fails at the end of a run', () => {
  const source = exchange(0, 'checks: { mine: () => false },');

  for (const [what, schedule, protocol, told] of [
    [
      'was still active',
      partitionFor(2000),
      { forMs: 1000 },
      ['still active', 'protocol.settleMs'],
    ],
    ['had just healed', partitionFor(990), { forMs: 1000 }, ['only 10 ms', 'protocol.settleMs']],
    [
      'was long for settleMs',
      partitionFor(900),
      { settleMs: 1000 },
      ['900 ms', 'faults.random.lastMs'],
    ],
  ] as const)
    it(`says if a fault ${what}, and still fails`, async () => {
      const result = await run(inline(source, fields(schedule, protocol)), OPTIONS);
      expect(result.verdict).to.equal('fail');
      expectMentions(checkOf(result, 'mine').detail, ...told);
    });

  for (const protocol of [{ forMs: 1000 }, { settleMs: 1000 }])
    it(`has no advice after a short, early fault, with ${Object.keys(protocol)[0]}`, async () => {
      const result = await run(inline(source, fields(partitionFor(100), protocol)), OPTIONS);
      expect(checkOf(result, 'mine')).to.not.have.property('advice');
    });

  it('says so in a search too', async () => {
    const needy = exchange(
      0,
      'checks: { mine: ({ nodes }) => nodes.every(({ state }) => state.heard === 2) },',
    );
    const schedule = [{ fault: 'hold', nodes: ['n2'], share: 1, atMs: 0, forMs: 2000 }];
    const { failure } = await search(inline(needy, fields(schedule, { forMs: 1000 })), {
      seed: 1,
      runs: 1,
      jobs: 1,
    });
    expect(failure!.text).to.include('protocol.settleMs');
  });
});

describe('a shrunk failure', () => {
  const folder = temporaryFolders();

  it("lists a step's effects in the order in which they happened", async () => {
    const source = `export default {
      start(node) { node.emit('first'); node.broadcast('x'); node.save(1); node.send(node.peers[0], 'y'); node.decide(2); },
      message() {},
      checks: { mine: () => false },
    };`;
    const file = join(folder(), 'x.yaml');
    writeFileSync(file, JSON.stringify(inline(source, { nodes: { count: 2 } })));
    const { stdout } = await call('sim', [
      file,
      '--seed',
      '1',
      '--jobs',
      '1',
      '--out',
      join(folder(), 'out'),
    ]);
    expect(stdout).to.match(/emits "first"\s+sends "x".*\s+saves 1\s+sends "y".*\s+decides 2/);
  });

  it('has none of the twins splits that it can do without', async () => {
    const file = join(REPO_ROOT, 'test/fixtures/fault-model/bv.yaml');
    const { failure } = await search(file, { seed: 1, jobs: 1 });
    expect(failure!.experiment.faults).to.deep.include({ schedule: [] });
  });
});

describe('the examples', () => {
  const folder = temporaryFolders();

  for (const [name, idle] of [
    ['protocol/bracha', ['if (node.id !== node.ids[0]) return;', 'return;']],
    ['model-checking/two-phase', ["finish(node, 'commit')", "finish(node, 'abort')"]],
    ['model-checking/paxos', ["kind === 'put' &&", 'false &&']],
  ] as const)
    it(`don't pass if ${name} does nothing`, async () => {
      const path = join(REPO_ROOT, 'examples', name);
      const file = join(folder(), 'idle.mjs');
      writeFileSync(file, readFileSync(`${path}.mjs`, 'utf8').replace(idle[0], idle[1]));
      const options = { seed: 1, runs: 30, jobs: 1, shrink: false };
      expect(await search(`${path}.yaml`, options)).to.include({ verdict: 'pass' });
      const found = await search(`${path}.yaml`, { ...options, set: { 'protocol.file': file } });
      expect(found.verdict).to.not.equal('pass');
    });

  it("include a store that doesn't mistake a duplicate for a majority", async () => {
    const set = {
      'nodes.count': 5,
      'network.duplicate': 0.9,
      faults: { schedule: [{ fault: 'partition', nodes: ['n1', 'n2'], atMs: 0, forMs: 5000 }] },
    };
    const { checks } = await run(join(REPO_ROOT, 'examples/protocol/store.yaml'), {
      ...OPTIONS,
      set,
    });
    expect(checks.find(({ name }) => name === 'linearizable')).to.include({ verdict: 'pass' });
  });
});
