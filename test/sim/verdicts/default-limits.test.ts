/** A default that the user never chose must not decide a verdict, or hide a fault or a check. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { type ExperimentInput, run, search } from '../../../pkg/lab/index.ts';
import { type InlineFields, inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { loadWithFiles } from '../../support/experiments/with-files.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const [inline, temporary] = [inlineProtocols(), temporaryFolders()];
const fixture = (name: string) => join(REPO_ROOT, 'test/fixtures/limits', `${name}.yaml`);
const simulate = (experiment: object | string, set = {}) =>
  run(experiment as ExperimentInput, { engine: 'sim', seed: 1, set });
const searchOf = (experiment: object | string, set = {}, runs = 200) =>
  search(experiment as ExperimentInput, { seed: 1, runs, jobs: 1, shrink: false, set });

function saved(code: string): string {
  const file = join(temporary(), 'code.mjs');
  writeFileSync(file, code);
  return file;
}

const restartTimes = async (experiment: object, set = {}) =>
  (await simulate(experiment, set)).config.faults.schedule.map(({ atMs }) => atMs!);

/** Decides after three rounds of this length. */
const rounds = (roundMs: number, beatMs = 0) => `export default {
  state: () => ({ round: 0 }),
  start(node, saved) {
    node.state.round = saved ?? 0;
    node.after(${roundMs} - node.now % ${roundMs}, 'round');
    if (${beatMs} > 0) node.after(${beatMs}, 'beat');
  },
  timer(node, name) {
    if (name === 'beat') return node.broadcast(node.after(${beatMs}, 'beat') ?? 0);
    node.save(++node.state.round);
    if (node.state.round >= 3) node.decide(1);
    else node.after(${roundMs}, 'round');
  },
  message() {},
};`;

describe('churn', () => {
  const random = { churn: { stayMs: 4000, awayMs: 2000 } };
  const gossip = {
    experiment: 'gossip',
    nodes: { count: 10 },
    gossip: { mode: 'push', messages: { count: 20, perSecond: 1 } },
    faults: { random },
  };

  it('covers three quarters of a fixed run, or the time that the file sets', async () => {
    expect(Math.max(...(await restartTimes(gossip, { forMs: 24_000 })))).to.be.within(
      16_000,
      18_000,
    );
    expect(Math.max(...(await restartTimes(gossip, { 'faults.random.forMs': 1000 })))).to.be.below(
      1000,
    );
  });

  it('lasts until the last rumor, or until a slow protocol has decided', async () => {
    expect(Math.max(...(await restartTimes(gossip)))).to.be.within(17_000, 25_000);
    const churn = { stayMs: 10_000, awayMs: 10 };
    const times = await restartTimes(inline(rounds(60_000), { faults: { random: { churn } } }));
    expect(Math.max(...times)).to.be.within(150_000, 181_000);
  });

  it('is refused, and not cut short, if that takes too many restarts', async () => {
    const error = await simulate(gossip, { forMs: 80_000_000 }).catch((why: unknown) => why);
    expectMentions(String(error), 50_000, 'faults.random.forMs');
  });

  it('finds a late bug in a search', async () => {
    expect((await searchOf(fixture('forgetful'))).failure).to.include({ check: 'monotonic' });
  });
});

const verdictOf = async (code: string, fields?: InlineFields, set = {}) =>
  (await simulate(inline(code, fields), set)).verdict;

const livelock = (more: string) => `export default {
  start(node) { node.after(10, 'retry'); ${more} },
  timer(node, name) { if (name === 'retry') node.broadcast(node.after(10, 'retry') ?? 0); },
  message(node, message) { if (message === 'never') node.decide(1); },
};`;

describe('the default time limit', () => {
  it('lets a slow protocol finish, also with fast heartbeats', async () => {
    for (const code of [rounds(60_000), rounds(3_600_000), rounds(100_000, 20)])
      expect(await verdictOf(code)).to.equal('pass');
  });

  it('lets a protocol finish that polls a deadline, or whose messages are slow', async () => {
    const polls = `export default {
      start: (node) => node.after(500, 'tick'),
      timer: (node) => (node.now > 900_000 ? node.decide(1) : node.after(500, 'tick')),
    };`;
    const hops = `export default {
      start: (node) => node.broadcast(0),
      message: (node, hops) => (hops === 9 ? node.decide(1) : node.broadcast(hops + 1)),
    };`;
    expect(await verdictOf(polls)).to.equal('pass');
    expect(await verdictOf(hops, { network: { delayMs: 50_000 } })).to.equal('pass');
  });

  for (const more of ['', "node.after(3_600_000, 'idle');"])
    longIf(more === '')(
      `still fails a livelock ${more && 'with an idle hourly timer, '}and names the limit`,
      async () => {
        const { verdict, checks } = await simulate(inline(livelock(more)));
        expect(verdict).to.equal('fail');
        expectMentions(checks.map(({ detail }) => detail).join(), 'master.runMs');
      },
    );

  it('fails a deadlock in which only an hourly timer is left', async () => {
    const code = rounds(3_600_000).replace('>= 3', '< 0');
    expect(await verdictOf(code)).to.equal('fail');
  });

  it("isn't extended if the user set it", async () => {
    expect(await verdictOf(rounds(60_000), {}, { 'master.runMs': 120_000 })).to.equal('fail');
  });

  it("is extended in the same way by the run's config.yaml", async () => {
    const [out, again] = [temporary(), temporary()];
    await run(inline(rounds(60_000)), { out });
    await run(join(out, 'config.yaml'), { out: again });
    const [first, second] = [out, again].map((at) => readFileSync(join(at, 'trace.jsonl'), 'utf8'));
    expect(first).to.include('"decide"').and.equal(second);
  });
});

describe('the wait after a restart', () => {
  it("outlasts a slow timer in the node's recovery", async () => {
    const code = `export default {
      start: (node, saved) => (saved === undefined ? node.decide(1) : node.after(20_000, 'recover')),
      timer: (node) => node.decide(node.settings.again),
    };`;
    const faults = { schedule: [{ fault: 'restart', nodes: ['n1'], whenDecided: 1, forMs: 5 }] };
    for (const [again, verdict] of [
      [1, 'pass'],
      [2, 'fail'],
    ] as const)
      expect(
        (await simulate(inline(code, { faults, protocol: { settings: { again } } }))).verdict,
      ).to.equal(verdict);
  });
});

const batch = (waitMs: number, more = '') => ({
  experiment: 'gossip',
  nodes: { count: 8 },
  gossip: {
    messages: { count: 2 },
    mode: {
      file: saved(`export default {
        start(node) { ${more} },
        learned(node, rumor) { node.after(${waitMs}, rumor); },
        timer(node, name) {
          if (name === 'beat') node.after(10, 'beat');
          else for (const peer of node.peers) node.tell(peer, name);
        },
      };`),
    },
  },
});

describe('a slow custom gossip protocol', () => {
  for (const level of ['facts', 'sums'])
    it(`reaches everyone with trace.level ${level}`, async () => {
      const { verdict, summary } = await simulate(batch(6000), { 'trace.level': level });
      expect(verdict).to.equal('pass');
      expectMentions(summary!, 'reached all 8 nodes');
    });

  it("says that it was cut off if the run can't wait for its timer", async () => {
    const busy = await simulate(batch(3_600_000, "node.after(10, 'beat');"));
    expect(busy.verdict).to.equal('unknown');
    expectMentions(busy.summary!, 'gossip.settleMs');
    const limited = await simulate(batch(60_000), { forMs: 20_000 });
    expectMentions(limited.checks.map(({ detail }) => detail).join(), 'still spreading', 'forMs');
  });

  it('gets faults up to its last rumor in a search', async () => {
    const code = `export default {
      learned(node, rumor, from) {
        if (from !== undefined) return;
        for (const peer of node.peers) node.tell(peer, rumor);
        if (node.now < 3000) node.after(2500, rumor);
      },
      timer(node, rumor) { for (const peer of node.peers) node.tell(peer, rumor); },
    };`;
    const experiment = {
      experiment: 'gossip',
      nodes: { count: 3 },
      gossip: {
        messages: { count: 50, perSecond: 5 },
        mode: { file: saved(code), reliable: true },
      },
      faults: { random: { partitions: 1 } },
    } as ExperimentInput;
    const { failure } = await search(experiment, { seed: 1, runs: 50, jobs: 1 });
    expect((await run(failure!.experiment)).verdict).to.equal('fail');
  });
});

describe('a search', () => {
  for (const [name, length] of [
    ['expire', /Longest outage: 1\d\d s/],
    ['jump', /Largest clock jump: \d{3,} s/],
  ] as const)
    longIf(name === 'jump')(
      `outlasts the polled timeout in ${name}.yaml, and says how far a passing one went`,
      async () => {
        expect((await searchOf(fixture(name))).verdict).to.equal('fail');
        const args = ['--seed', '1', '--runs', '200', '--jobs', '1', '--out', temporary()];
        const { code, stdout } = await call('sim', [
          fixture(name),
          ...args,
          '--set',
          'protocol.settings.fixed=true',
        ]);
        expect(stdout).to.match(length);
        expect(code).to.equal(0);
      },
    );

  it('draws a graph for each seed, unless the graph has its own', async () => {
    expect((await searchOf(fixture('flood'))).verdict).to.equal('fail');
    expect((await searchOf(fixture('flood'), { 'protocol.topology.seed': 1 })).verdict).to.equal(
      'pass',
    );
  });

  it("doesn't pass a check that failed, even if a longer run can't confirm that", async () => {
    const { verdict, vacuous } = await searchOf(fixture('log'), {}, 40);
    expect([verdict, vacuous]).to.deep.equal(['unknown', 0]);
  });

  it("doesn't call a store linearizable that never responds to a read", async () => {
    expect((await searchOf(fixture('no-reads'), {}, 5)).verdict).to.equal('unknown');
  });
});

const deciding = (rest: string) =>
  inline(`export default { start: (node) => node.decide(node.input), ${rest} };`, {
    nodes: { inputs: [1, 2] },
  });

describe('a check of nodes that disagree', () => {
  const SAME = 'new Set(nodes.map((it) => it.decision)).size === 1';
  for (const [rest, verdict] of [
    [`checks: { same: ({ nodes }) => console.assert(${SAME}) }`, 'fail'],
    [`checks: { two: ({ nodes }) => console.assert(nodes.length === 2) }`, 'pass'],
    [
      'checks: { same: ({ nodes, ids }) => new Set(ids.map((id) => nodes[id]?.decision)).size === 1 }',
      'unknown',
    ],
    [
      'invariants: { same: ({ living }) => living.n1?.decision === living.n2?.decision }',
      'unknown',
    ],
    ['checks: { same: (run) => run.ids.every((id) => !(id in run.nodes)) }', 'unknown'],
    ['invariants: { first: ({ nodes }) => nodes.every((it, i) => nodes[i].id === it.id) }', 'pass'],
    [`same: ({ nodes }) => ${SAME}`, 'unknown'],
    ['message(node) { this.helper(node); }, helper() {}', 'pass'],
    [`}; export const same = ({ nodes }) => ${SAME}; const _ = {`, 'unknown'],
    ['}; export const twice = (x) => 2 * x; const _ = {', 'pass'],
  ])
    it(`is "${verdict}" with ${rest}`, async () => {
      expect((await simulate(deciding(rest!))).verdict).to.equal(verdict);
    });

  it("isn't taken for a lookup if a node has the name of an array's member", async () => {
    const experiment = deciding(`checks: { same: ({ nodes }) => ${SAME} }`);
    const nodes = { ids: ['constructor', 'map'], inputs: [1, 1] };
    expect((await simulate({ ...experiment, nodes })).verdict).to.equal('pass');
  });
});

const agreement = {
  experiment: 'agreement',
  nodes: { count: 4 },
  agreement: { f: 1, model: 'sync-byzantine' },
};

const attacked = (field: string) => {
  const file = saved(`export default ({ ${field}: id }) => (id === 'n1' ? 0 : 1);`);
  return simulate({ ...agreement, faults: { liars: { nodes: 1, strategy: { file } } } });
};

const counting = (test: string) => `({ records }) => records.filter((it) => ${test}).length`;

describe('code that reads what the run lacks', () => {
  it('gets the messages that a measure counts at any trace.level, and its other measures stay', async () => {
    const measures = saved(
      `export default { sends: ${counting("it.kind === 'send'")}, decisions: ${counting("it.kind === 'decide'")} };`,
    );
    const measuresWith = async (level: string) =>
      (await simulate({ ...agreement, measures }, { 'trace.level': level })).measures;
    const full = Object(await measuresWith('full'));
    expect([full.sends > 0, full.decisions]).to.deep.equal([true, 4]);
    for (const level of ['facts', 'off']) expect(await measuresWith(level)).to.deep.equal(full);
  });

  it("doesn't pass as an attacker", async () => {
    expect((await attacked('to')).verdict).to.equal('pass');
    const { verdict, checks } = await attacked('receiver');
    expect(verdict).to.equal('fail');
    expectMentions(checks.map(({ detail }) => detail).join(), '"receiver"');
  });
});

const load = (text: string, content: string) =>
  loadWithFiles(temporary(), text, { 'a.csv': content });

const delays = (options: string) =>
  `experiment: agreement\nnodes: {count: 2}\nagreement: {f: 0}\nnetwork: {delayMs: {regions: {file: a.csv${options}}}}`;

describe('a data file', () => {
  it('is refused if its corner says that it holds round trips', () => {
    expect(() => load(delays(''), 'RTT (ms),eu,us\neu,0,80\nus,80,0\n')).to.throw('roundTrip');
    const { network } = load(delays(', roundTrip: true'), 'RTT (ms),eu,us\neu,0,80\nus,80,0\n');
    expect(network.delayMs).to.deep.include({ regions: { eu: [0, 40], us: [40, 0] } });
    expect(load(delays(''), 'from,eu,us\neu,0,80\nus,80,0\n').network.delayMs).to.deep.include({
      regions: { eu: [0, 80], us: [80, 0] },
    });
  });

  it('is refused if only the columns of its weights sum to 1', () => {
    const text =
      'experiment: agreement\nnodes: {inputs: [0, 3]}\nagreement: {model: sync-graph, f: 0, weights: {file: a.csv}}';
    expect(() => load(text, '0.5,0.25\n0.5,0.75\n')).to.throw('transpose');
    expect(load(text, '0.5,0.5\n0.25,0.75\n').fromFiles?.warnings).to.equal(undefined);
  });

  it('has the same header with and without a format', () => {
    for (const format of ['', ', format: edges']) {
      const text = `experiment: gossip\ngossip: {mode: push, topology: {file: a.csv${format}}}`;
      for (const header of ['0,1\n', 'Source,Target\n', ''])
        expect(load(text, `${header}a,b\nb,c\nc,a\n`).nodes).to.include({ count: 3 });
    }
  });
});

describe('the length of churn', () => {
  const faults = { random: { churn: { stayMs: 2000, awayMs: 200 } } };

  it('includes master.holdMs', async () => {
    const times = await restartTimes(inline(rounds(400), { faults }), { 'master.holdMs': 20_000 });
    expect(Math.max(...times)).to.be.within(15_000, 20_000);
  });

  it("leaves a broadcast's nodes their time to recover", async () => {
    const broadcast = { loadMs: 8000, recoveryMs: 10_000 };
    const times = await restartTimes({
      experiment: 'broadcast',
      nodes: { count: 5 },
      broadcast,
      faults,
    });
    expect(Math.max(...times)).to.be.within(6000, 8000);
  });
});

describe('a restarted node that changes its decision', () => {
  for (const [waitMs, beatMs] of [
    [5000, 50],
    [200_000, 0],
  ] as const)
    it(`is caught after ${waitMs} ms, with a heartbeat of ${beatMs} ms`, async () => {
      const code = `export default {
        start(node, saved) { node.after(saved ? ${waitMs} : 100, saved ? 'again' : 'first'); if (${beatMs}) node.after(${beatMs}, 'beat'); },
        timer(node, name) {
          if (name === 'beat') return node.broadcast(node.after(${beatMs}, 'beat') ?? 0);
          node.save(1);
          node.decide(name);
        },
        message() {},
      };`;
      const schedule = [{ fault: 'restart', nodes: ['n1'], atMs: 0, after: 'decide', forMs: 50 }];
      const { summary } = await simulate(inline(code, { faults: { schedule } }));
      expect(summary).to.include('changed its decision');
    });
});

describe('a method that only seems unused', () => {
  const start = "start: (node) => node.broadcast({ kind: 'ping' })";
  for (const code of [
    `const call = (it, node, { kind }) => it[kind](node); export default { ${start}, message(node, m) { call(this, node, m); }, ping(node) { node.emit('x'); } };`,
    `export default { ${start}, message(node, m) { Reflect.get(this, m.kind)(node); }, ping(node) { node.emit('x'); } };`,
    'class Base { spare() {} } class Mine extends Base { start() {} } export default new Mine();',
  ])
    it(`is accepted in ${code}`, async () => {
      expect((await simulate(inline(code), { 'protocol.forMs': 50 })).verdict).to.equal('pass');
    });

  for (const member of [
    'agreement: ({ nodes }) => nodes.length === 0, message(node, m) { this[m.kind]?.(node); }',
    "checks: { same: ({ nodes: all }) => all['n' + 1]?.state === all['n' + 2]?.state }",
    'checks: { same({ nodes }) { const { n1, n2 } = nodes; return n1 === n2; } }',
  ])
    it(`doesn't hide the mistake in ${member}`, async () => {
      const code = `export default { start() {}, ${member} };`;
      expect((await simulate(inline(code), { 'protocol.forMs': 50 })).verdict).to.equal('unknown');
    });
});
