import { expect } from 'chai';
import { describe, it } from 'mocha';
import { callsOf } from '../../../../pkg/maelstrom/workbench/history.ts';
import { FAULTS } from '../../../../pkg/maelstrom/workbench/nemesis/nemesis.ts';
import { expectMentions, type Mention } from '../../../support/facts.ts';
import { echoNode, floodNode, nodeNames, simulate } from '../../../support/maelstrom/session.ts';

interface Numbers {
  readonly net: {
    readonly servers: { readonly 'msgs-per-op': number };
    readonly clients: { readonly 'msg-count': number };
  };
  readonly workload: {
    readonly 'attempt-count': number;
    readonly 'stable-count': number;
    readonly 'lost-count': number;
    readonly 'stable-latencies': Readonly<Record<string, number>>;
  };
}

const EFFICIENCY = {
  workload: 'broadcast',
  nodes: nodeNames(25),
  concurrency: 25,
  rate: 100,
  latency: { mean: 100, distribution: 'constant' },
} as const;

/** Asserts that the run was aborted and that the reason mentions the given details. */
function expectBroken(
  { outcome }: ReturnType<typeof simulate>['session'],
  ...told: readonly Mention[]
): void {
  if (outcome?.kind !== 'broken') throw new Error(`the run is ${outcome?.kind ?? 'going on'}`);
  expectMentions(outcome.reason, ...told);
}

/** Simulates a run with every source of randomness enabled. */
function stormy(seed: number) {
  const { session, results } = simulate(floodNode, {
    ...EFFICIENCY,
    nodes: nodeNames(7),
    timeLimitMs: 3000,
    nemesis: FAULTS,
    nemesisIntervalMs: 500,
    latency: { mean: 20, distribution: 'exponential' },
    seed,
  });
  return { history: session.history.history, results };
}

/** Casts the results to the shape of the statistics that these tests read. */
function numbers(results: unknown): Numbers {
  return results as Numbers;
}

describe('a Maelstrom session @slow', () => {
  it('produces the same run for the same seed and a different run for another seed', () => {
    expect(stormy(3)).to.deep.equal(stormy(3));
    expect(stormy(3)).not.to.deep.equal(stormy(4));
  });

  it('issues operations at the configured rate and pins each worker to one node', () => {
    const { session, results } = simulate(echoNode, { rate: 100, concurrency: 10 });
    const calls = callsOf(session.history.history);
    // Gaps between calls are uniform in [0, 20 ms], so the count has a mean of 2,000 and a standard deviation of 26.
    expect(calls.length).to.be.within(1900, 2100);
    for (const { invoke } of calls) expect(invoke.node).to.equal(`n${Number(invoke.process) % 5}`);
    expect(results['valid?']).to.equal(true);
  });

  it('numbers the "init" clients first, then the setup clients, then the workers\' clients', () => {
    const { session } = simulate(echoNode, { timeLimitMs: 1000 });
    const sent = session.recorder.journal().filter(({ kind }) => kind === 'send');
    const srcs = sent.map(({ message: { src } }) => src).filter((src) => src.startsWith('c'));
    expect(srcs.slice(0, 5)).to.deep.equal(['c0', 'c1', 'c2', 'c3', 'c4']);
    expect(Math.min(...srcs.slice(5).map((src) => Number(src.slice(1))))).to.equal(10);
    expect(sent.map(({ id }) => id)).to.deep.equal(sent.map((_, i) => i));
  });

  for (const [topology, perOperation, slowestMs] of [
    ['line', 12.0, 2400],
    ['grid', 27.8, 800],
    ['total', 290.6, 100],
    ['tree4', 11.99, 600],
  ] as const) {
    it(`comes within 5% of Maelstrom's message count for flooding on the "${topology}" topology`, () => {
      const { results } = simulate(floodNode, { ...EFFICIENCY, topology, timeLimitMs: 3000 });
      const { net, workload } = numbers(results);
      const sent = operationsOf(results);
      // Maelstrom's figures assume that half of the operations are broadcasts. The actual mix varies between runs, so
      // normalize our count before comparing.
      const broadcasts = workload['attempt-count'];
      const normalized = (net.servers['msgs-per-op'] * sent) / (2 * broadcasts);
      expect(normalized / perOperation).to.be.closeTo(1, 0.05);
      expect(workload['lost-count']).to.equal(0);
      expect(workload['stable-count']).to.equal(broadcasts);
      expect(workload['stable-latencies']['1']).to.be.at.most(slowestMs);
    });
  }

  it('waits for the recovery period, then issues one final read per worker', () => {
    const { session } = simulate(floodNode, { workload: 'broadcast', timeLimitMs: 1000 });
    const finals = session.history.history.filter(({ type, final }) => type === 'invoke' && final);
    expect(finals.map(({ process }) => Number(process)).toSorted((a, b) => a - b)).to.deep.equal([
      0, 1, 2, 3, 4,
    ]);
    const last = session.history.history.findLast(({ final }) => final !== true);
    expect((finals[0]?.time ?? 0) - (last?.time ?? 0)).to.be.at.least(10_000 * 1e6);
  });

  it('resends the topology to restarted nodes', () => {
    const { session, results } = simulate(floodNode, {
      workload: 'broadcast',
      nemesis: ['kill'],
      nemesisIntervalMs: 1000,
      seed: 5,
    });
    const kills = session.history.history.filter(({ f }) => f === 'start-kill');
    expect(kills.length).to.be.at.least(3);
    const inits = session.recorder
      .journal()
      .filter(({ kind, message }) => kind === 'recv' && message.body.type === 'topology');
    expect(inits.length).to.be.greaterThan(5);
    expect(session.outcome).to.deep.equal({ kind: 'completed' });
    // These nodes don't persist their state, so killing them loses values.
    expect(numbers(results).workload['lost-count']).to.be.greaterThan(0);
  });

  it('aborts with the exit reason when a node exits unexpectedly', () => {
    let messages = 0;
    const { session, results } = simulate((node) => (message) => {
      messages++;
      if (messages === 7) node.exit('ended early with exit status 3.');
      else echoNode(node)(message);
    });
    const node = callsOf(session.history.history).at(-1)?.invoke.node;
    expect(session.outcome).to.deep.equal({
      kind: 'broken',
      node,
      reason: `${node} ended early with exit status 3.`,
    });
    expect(results['valid?']).to.equal(false);
  });

  it('aborts and names the node that doesn\'t respond to "init" within 10 seconds', () => {
    const { session } = simulate((node) => {
      if (node.id === 'n3') node.reply = () => undefined;
      return () => undefined;
    });
    expectBroken(session, 'n3', 'init', 10_000);
    expect(session.scheduler.now).to.equal(10_000);
  });

  it('continues when a node prints malformed output and reports the line number', () => {
    const { session, results } = simulate((node) => {
      let lines = 0;
      return (message) => {
        if (node.id === 'n2' && lines++ === 3) node.write('debug: hello');
        echoNode(node)(message);
      };
    });
    expect(results['valid?']).to.equal(true);
    // The malformed line is line 5, after the reply to `init` and three replies to requests.
    expect(session.oddities.summary()['n2']?.['malformed']).to.have.property('count', 1);
    expect(results).to.have.nested.property('nodes.n2.malformed.first').with.length(1);
    expectMentions(JSON.stringify(results['nodes']), 5, 'debug: hello', 'JSON');
  });

  it('reports duplicate replies, unsolicited replies, wrong sources, and unknown destinations', () => {
    const { session } = simulate(
      (node) => (message) => {
        if (node.id === 'n0') {
          echoNode(node)(message);
          echoNode(node)(message);
        } else if (node.id === 'n1') {
          node.send(message.src, { type: 'echo_ok', in_reply_to: 99 });
          node.send(message.src, { type: 'echo_ok' });
        } else {
          node.write(JSON.stringify({ src: 'n0', dest: 'n77', body: { type: 'x' } }));
          echoNode(node)(message);
        }
      },
      { nodes: nodeNames(3), concurrency: 3, timeLimitMs: 8000 },
    );
    const kinds = Object.entries(session.oddities.summary()).map(([node, summary]) => [
      node,
      Object.keys(summary).toSorted(),
    ]);
    expect(Object.fromEntries(kinds)).to.deep.equal({
      n0: ['second-reply'],
      n1: ['unasked'],
      n2: ['foreign-source', 'unknown-destination'],
    });
  });

  it('aborts when the message backlog grows too large', () => {
    const { session } = simulate(
      (node) => (message) => {
        for (let i = 0; i < 300_000; i++) node.send('n1', { type: 'spam' });
        echoNode(node)(message);
      },
      { latency: { mean: 100, distribution: 'constant' } },
    );
    expectBroken(session, 'n1', '"spam"');
  });
});

/** Returns the run's operation count, which is the denominator of `msgs-per-op`. */
function operationsOf(results: unknown): number {
  const { stats } = results as { readonly stats: { readonly count: number } };
  return stats.count;
}
