/**
 * Runs the small experiments in `test/fixtures/protocol-verdicts`. Each protocol there explains its expected result.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { validate } from '../../../pkg/config/validate.ts';
import { run, search } from '../../../pkg/lab/index.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { protocolRunner, checkVerdictText } from '../../support/experiments/own-protocol.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const FOLDER = join(REPO_ROOT, 'test/fixtures/protocol-verdicts');

const load = (name: string, ...sets: string[]) =>
  loadConfig({ file: join(FOLDER, `${name}.yaml`), overrides: { sets, engine: 'sim' } });
const code = (name: string): string => readFileSync(join(FOLDER, `${name}.mjs`), 'utf8');

describe('the verdict of a run', () => {
  for (const [name, verdict, check, ...facts] of [
    ['second-decision', 'fail', 'integrity', 'n1', 0, 60],
    ['second-answer', 'pass', 'termination', 'Both', 0],
    ['other-node', 'pass', 'termination'],
    ['clients-settle', 'pass', 'converged'],
    ['clients-unsent', 'unknown', 'termination', 'master.runMs'],
    ['clients-deadline', 'fail', 'termination', 50, 100],
    ['late-crash', 'pass', 'crash-budget', 'n1'],
    ['plan-and-restarts', 'pass', 'accounting'],
    ['missing-crash', 'pass', 'crash-budget', 'n1', 'n5'],
    ['key-order', 'pass', 'same map'],
    ['notices', 'pass', 'all are up'],
    ['own-weight', 'pass', 'validity', 0, 1],
  ] as const) {
    it(`is "${verdict}" for the ${name} fixture`, async () => {
      const result = await run(load(name));
      expect(result.verdict, result.summary).to.equal(verdict);
      expect(checkVerdictText(result, check)).to.match(new RegExp(`^${verdict}`));
      if (facts.length > 0) expectMentions(checkVerdictText(result, check), ...facts);
      expect(validate(result.config).problems).to.deep.equal([]);
    });
  }

  it('is "fail" for diskless Paxos if and only if two different values were decided', async () => {
    const config = load('paxos', 'sweep=null');
    const verdicts = { split: new Set<string>(), same: new Set<string>() };
    for (let seed = 1; seed <= 60; seed++) {
      const { result, records } = await simulateResult(config, seed);
      const values = new Set(
        records.filter(({ kind }) => kind === 'decide').map(({ value }) => value),
      );
      verdicts[values.size > 1 ? 'split' : 'same'].add(result.verdict);
    }
    expect(verdicts).to.deep.equal({ split: new Set(['fail']), same: new Set(['pass']) });
  });
});

describe('decision and request tracking', () => {
  const simulate = protocolRunner();
  const restart = { schedule: [{ fault: 'restart', nodes: ['n1'], atMs: 50, forMs: 10 }] };

  it('passes a node\'s first decision to a custom "integrity" check, and reports the built-in check separately', async () => {
    const result = await simulate(
      `export default {
        start: (node) => node.decide(node.now > 50),
        checks: { integrity: ({ nodes }) => nodes.every(({ decision }) => decision === false) },
      };`,
      { protocol: { settleMs: 10 }, faults: restart },
    );
    expect(checkVerdictText(result, 'integrity')).to.match(/^pass/);
    expect(checkVerdictText(result, 'integrity (built in)')).to.match(/^fail/);
  });

  it('fails linearizability on a stale read, even if the node then sends a correct response', async () => {
    const requests = [
      { atMs: 10, node: 'n1', name: 'write', args: { key: 'k', value: 1 } },
      { atMs: 20, node: 'n1', name: 'read', args: { key: 'k' } },
    ];
    const result = await simulate(
      'export default { request(node, r) { node.answer(r, r.name === "write" || null); node.answer(r, 1); } };',
      { protocol: { requests } },
    );
    expect(checkVerdictText(result, 'linearizable')).to.match(/^fail/);
  });

  it("lets a client that's behind schedule keep sending requests after a restart", async () => {
    const fault = '{fault: restart, nodes: [n1], atMs: 1100, forMs: 1}';
    const config = load('clients-deadline', `faults.schedule=[${fault}]`);
    const { result, records } = await simulateResult(config, 1);
    expect(result.verdict).to.equal('fail');
    const ids = records.filter(({ kind }) => kind === 'request').map(({ id }) => id);
    expect([ids.length, new Set(ids).size]).to.deep.equal([99, 99]);
  });

  it('skips the integrity check if the node restarted before it decided', async () => {
    const result = await simulate(
      'export default { start: (node) => node.after(100, "t"), timer: (node) => node.decide(1) };',
      { faults: restart },
    );
    expect(result.verdict).to.equal('pass');
    expect(result.exercised?.checks).not.to.have.property('integrity');
  });

  it('unblocks a waiting client when a different node responds to its request', async () => {
    const result = await simulate(
      'export default { request: (node, { id }) => node.send("n3", { id }), message: (node, r) => node.answer(r) };',
      { protocol: { load: { rate: 1000, forMs: 20, clients: 2, operations: { add: 1 } } } },
    );
    expect(result.verdict).to.equal('pass');
    expect(result.timing.runMs).to.be.below(100);
  });
});

describe('random faults', () => {
  it('start as many restarts as the experiment specifies', async () => {
    for (let seed = 1; seed <= 5; seed++) {
      const { exercised } = await run(load('missing-restarts'), { seed });
      expect(exercised?.faults.restart).to.include({ planned: 5, began: 5 });
    }
  });

  it('count a restart as effective only if the node came back', async () => {
    const counts = new Set<number>();
    for (let seed = 1; seed <= 10; seed++) {
      const config = load('no-fault-begins', 'faults.random={restarts: 5}');
      const { result, records } = await simulateResult(config, seed);
      const returns = records.filter(({ kind }) => kind === 'back').length;
      expect(result.exercised?.faults.restart?.effective).to.equal(returns);
      counts.add(returns);
    }
    expect(counts.size).to.be.above(1);
  });

  it('occur even in a 2 ms run, and break a protocol that never retransmits', async () => {
    const found = await search(load('no-fault-begins'), { runs: 20, shrink: false });
    expect(found.verdict).to.equal('fail');
  });

  it("don't prevent faults.crash from crashing a node when churn affects all nodes", async () => {
    const sets = ['faults.random={churn: {stayMs: 100, awayMs: 10}}', 'faults.crash.probability=1'];
    const { exercised } = await run(load('missing-restarts', ...sets));
    expect(exercised?.faults.crash?.effective).to.equal(1);
    expect(exercised?.faults.restart?.effective).to.be.above(3);
  });

  it("are rejected if they include a crash that protocol.f doesn't allow", () => {
    expectThrowsLabError(
      () => load('missing-crash', 'protocol.f=0', 'faults.schedule=[]'),
      'ERR_CONFIG',
      'faults.random.crashes',
      'protocol.f',
    );
  });

  it("don't count a restart against f if the run ends before the node comes back", async () => {
    const schedule = '[{fault: restart, nodes: [n1, n2], atMs: 4990, forMs: 50}]';
    const result = await run(load('missing-restarts', `faults={schedule: ${schedule}}`));
    expect(result.checks.find(({ name }) => name === 'crash-budget'))
      .to.include({ verdict: 'pass' })
      .and.not.have.property('skipped');
  });
});

describe('vacuity detection', () => {
  const simulate = protocolRunner();
  const late = 'faults={schedule: [{fault: pause, nodes: [n2], atMs: 500, forMs: 5}]}';

  it('marks a run as inconclusive if its faults never started', async () => {
    const result = await run(load('no-fault-begins', late));
    expect(result.verdict).to.equal('unknown');
    expectMentions(checkVerdictText(result, 'faults'), 'atMs');
    expect(result.exercised?.missed).to.deep.equal({ 'faults.schedule[0]': 1 });
  });

  for (const [what, sets, ...facts] of [
    ['a fault that never started', [late], 'pauses', 'faults.schedule[0]'],
    [
      'random faults that are scheduled too late',
      ['faults.random={pauses: 1, fromMs: 50}'],
      'faults.random.fromMs',
    ],
    [
      'a partition that affected no messages',
      ['protocol.forMs=99', 'faults={schedule: [{fault: partition, nodes: [n2], atMs: 50}]}'],
      'partitions',
    ],
    [
      'a second pause that never started',
      [
        'faults={schedule: [{fault: pause, nodes: [n2], atMs: 0, forMs: 5}, {fault: pause, nodes: [n2], atMs: 500}]}',
      ],
      'faults.schedule[1]',
    ],
    [
      'a second partition that had no effect',
      [
        'protocol.forMs=99',
        'faults={schedule: [{fault: partition, nodes: [n2], atMs: 0, forMs: 5}, {fault: partition, nodes: [n3], atMs: 50, forMs: 5}]}',
      ],
      'faults.schedule[1]',
    ],
    [
      'a restart that outlasts the run',
      [
        'protocol.forMs=99',
        'faults={schedule: [{fault: restart, nodes: [n2], atMs: 50, forMs: 100}]}',
      ],
      'restarts',
      'faults.schedule[0].forMs',
    ],
    [
      'a restart whose "after: save" trigger never fires',
      ['faults={schedule: [{fault: restart, nodes: [n2], atMs: 0, after: save, forMs: 1}]}'],
      'faults.schedule[0].after',
    ],
    [
      'a clock jump on a crashed node',
      [
        'protocol.forMs=99',
        'protocol.f=1',
        'faults={schedule: [{fault: crash, nodes: [n2], atMs: 20}, {fault: clock, nodes: [n2], atMs: 50, ms: 9}]}',
      ],
      'clock jumps',
    ],
    [
      'a crash whose afterSends count is never reached',
      ['faults={plan: [{node: n1, afterSends: 9}]}'],
      'faults.plan[0].afterSends',
    ],
    [
      "crashes that protocol.f doesn't allow",
      ['protocol.f=0', 'faults={crash: {probability: 1}}'],
      'protocol.f',
    ],
    ['a loss rate that dropped no messages', ['faults={}', 'network.loss=1e-9'], 'network.loss'],
  ] as const) {
    it(`makes simulation testing inconclusive and reports ${what}`, async () => {
      const found = await search(load('no-fault-begins', ...sets), { runs: 5, jobs: 1 });
      expect(found.verdict).to.equal('unknown');
      expectMentions(found.gaps.join(' '), ...facts);
    });
  }

  it('counts runs with no forged messages as vacuous, but passes overall if other runs had some', async () => {
    const found = await search(load('idle-liar'), { runs: 40, jobs: 1 });
    const lied = found.exercised.faults.lie?.effective ?? 0;
    expect(lied).to.be.within(1, 39);
    expect(found).to.deep.include({
      verdict: 'pass',
      vacuous: 40 - lied,
      runs: { pass: lied, fail: 0, unknown: 40 - lied },
    });
  });

  it('makes simulation testing inconclusive if the selected check was skipped in every run', async () => {
    const sets = ['agreement.rule=median', 'agreement.maxRounds=20'];
    const config = loadConfig({
      file: join(REPO_ROOT, 'examples/byzantine.yaml'),
      overrides: { sets },
    });
    const found = await search(config, { runs: 3, seed: 1, check: 'contraction', jobs: 1 });
    expect(found.verdict).to.equal('unknown');
    expectMentions(found.gaps.join(' '), 'contraction');
  });

  it('fails "no-errors" and marks the other checks as inconclusive when an error ends the run', async () => {
    const broken = code('heartbeat').replace("node.after(0, 'beat');", 'node.missing();');
    const result = await simulate(broken, { protocol: { settleMs: 100 } });
    const verdicts = ['no-errors', 'right view', 'termination'].map(
      (name) => checkVerdictText(result, name).split(':')[0],
    );
    expect(verdicts).to.deep.equal(['fail', 'unknown', 'unknown']);
  });
});
