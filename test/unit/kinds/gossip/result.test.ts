import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { JsonObject } from '../../../../pkg/core/json.ts';
import type { GossipResult } from '../../../../pkg/kinds/gossip/result-format.ts';
import { buildResult } from '../../../../pkg/lab/result.ts';
import { gossipConfig, SMALL_GOSSIP } from '../../../support/experiments/config.ts';
import { expectMentions } from '../../../support/facts.ts';
import { Trace } from '../../../support/experiments/records.ts';
import { planRun } from '../../../../pkg/lab/planner.ts';

/** Builds the result for this trace and round-trips it through JSON, which is how a script would see it. */
function result(trace: Trace, text = SMALL_GOSSIP, ...sets: string[]): GossipResult {
  const plan = planRun(gossipConfig({ file: 'x.yaml', text, overrides: { sets } }), 7);
  const read = buildResult({
    plan,
    resolved: { ...plan.config, seed: 7 },
    records: trace.records,
    ending: { cause: 'all is said', orderly: true, startupMs: 12.4, runMs: 99.5 },
  });
  const json: GossipResult = JSON.parse(JSON.stringify(read));
  return json;
}

const NO_TRAFFIC = { sent: 0, received: 0, droppedByFault: 0, duplicatedByFault: 0, bytes: 0 };

/**
 * Builds a node's message counts from its totals by message kind. These tests don't need the per-peer counts, so
 * they're left empty.
 */
const counted = (byKind: Record<string, number>): JsonObject => ({
  ...NO_TRAFFIC,
  sent: Object.values(byKind).reduce((sum, number) => sum + number, 0),
  byKind,
  peers: {},
  view: {},
});

const held = (value: number, cycle: number): JsonObject => ({
  cycle,
  value,
  mass: value,
  weight: 1,
  sentMass: 0,
  receivedMass: 0,
});

const seen = (id: string, state: string): JsonObject => ({ id, state, incarnation: 0 });

/** Rumor n1:1 reaches every node except n4, and rumor n2:1 reaches every node. */
const spreadOut = (): Trace =>
  new Trace()
    .add('n1', 'publish', { id: 'n1:1', bytes: 256 }, 10)
    .add('n2', 'deliver', { id: 'n1:1', from: 'n1', hops: 1 }, 12)
    .add('n3', 'deliver', { id: 'n1:1', from: 'n2', hops: 2 }, 15)
    .add('n2', 'publish', { id: 'n2:1', bytes: 256 }, 60)
    .add('n4', 'deliver', { id: 'n2:1', from: 'n2', hops: 1 }, 61)
    .add('n3', 'deliver', { id: 'n2:1', from: 'n4', hops: 2 }, 62)
    .add('n1', 'deliver', { id: 'n2:1', from: 'n3', hops: 3 }, 70)
    .add('n2', 'complete', { id: 'n2:1' }, 80);

describe('buildResult for gossip', () => {
  it('reports the setup, verdict, and measurements of a completed run', () => {
    const trace = spreadOut()
      .add('n1', 'counts', counted({ rumor: 6, ihave: 2 }))
      .add('n2', 'counts', counted({ rumor: 4, 'membership.ping': 9 }))
      .add('n3', 'counts', counted({}))
      .add('n4', 'counts', counted({}))
      .add('master', 'end', { orderly: true });
    const { config, checks, traffic, summary, exercised: _, ...rest } = result(trace);
    expect(config).to.deep.include({ experiment: 'gossip', name: 'x', seed: 7 });
    expect(checks.map(({ name }) => name)).to.deep.equal([
      'coverage',
      'exactly-once',
      'knowledge',
      'accounting',
    ]);
    expect(checks[0]?.verdict).to.equal('fail');
    expectMentions(checks[0]?.detail ?? '', 'n4', 'n1:1');
    expectMentions(summary ?? '', 0.875, 1, 2);
    expect(traffic).to.deep.include({
      sent: 21,
      byKind: { rumor: 10, ihave: 2, 'membership.ping': 9 },
    });
    expect(rest).to.deep.equal({
      version: 1,
      experiment: 'gossip',
      name: 'x',
      engine: 'tcp',
      seed: 7,
      verdict: 'fail',
      cause: 'all is said',
      timing: { startupMs: 12, runMs: 100 },
      nodes: [
        { id: 'n1', fate: 'correct', published: 1, delivered: 1 },
        { id: 'n2', fate: 'correct', published: 1, delivered: 1 },
        { id: 'n3', fate: 'correct', published: 0, delivered: 2 },
        { id: 'n4', fate: 'correct', published: 0, delivered: 1 },
      ],
      rumors: [
        { id: 'n1:1', atMs: 10, delivered: 2, missed: ['n4'], lastMs: 15, completeMs: null },
        { id: 'n2:1', atMs: 60, delivered: 3, missed: [], lastMs: 70, completeMs: 80 },
      ],
      measures: {
        rumors: {
          rumors: 2,
          unstarted: 8,
          // The fan-out of ln 4 + 3 = 4.4 is capped at the number of peers.
          fanOut: 3,
          coverage: (3 / 4 + 1) / 2,
          residue: 1 / 8,
          all: 1 / 2,
          payloadsPerDelivery: 10 / 5,
          controlPerDelivery: 2 / 5,
          lastHop: { mean: 2.5, max: 3 },
          lastDeliveryMs: { p50: 5, p99: 10, max: 10 },
          completeMs: { p50: 20, p99: 20, max: 20 },
          theory: null,
        },
      },
      faults: [],
    });
  });

  it('reports null measurements for a run that never started', () => {
    const { nodes, rumors, faults, measures, verdict } = result(new Trace());
    expect(verdict).to.equal('unknown');
    expect(nodes).to.have.length(4);
    expect(rumors).to.deep.equal([]);
    expect(faults).to.deep.equal([]);
    expect(measures.rumors).to.deep.equal({
      rumors: 0,
      unstarted: 10,
      fanOut: 3,
      coverage: null,
      residue: null,
      all: null,
      payloadsPerDelivery: null,
      controlPerDelivery: null,
      lastHop: null,
      lastDeliveryMs: null,
      completeMs: null,
      theory: null,
    });
  });

  it('reports null for messages per delivery when a node is killed before it reports its message counts', () => {
    const trace = spreadOut()
      .add('n1', 'counts', counted({ rumor: 1, ihave: 2 }))
      .add('master', 'gone', { id: 'n2', planned: true, cause: 'SIGKILL' });
    const { rumors } = result(trace).measures;
    expect(rumors).to.include({ payloadsPerDelivery: null, controlPerDelivery: null });
  });

  it('reports no last delivery time for a rumor that no node received', () => {
    const [rumor] = result(new Trace().add('n1', 'publish', { id: 'n1:1' }, 10)).rumors;
    expect(rumor).to.deep.include({ delivered: 0, missed: ['n2', 'n3', 'n4'], lastMs: null });
  });

  it('lists planned crashes, unplanned crashes, and scheduled faults', () => {
    const action = { kind: 'pause' };
    const trace = new Trace()
      .add('n1', 'crash', { afterSends: 3 }, 5)
      .add('master', 'gone', { id: 'n1', planned: true, cause: 'SIGKILL' }, 6)
      .add('master', 'fault', { turn: 'begin', action, nodes: ['n2', 'n3'] }, 7)
      .add('master', 'fault', { turn: 'heal', action, nodes: ['n2', 'n3'] }, 9)
      .add('master', 'gone', { id: 'n4', planned: false, cause: 'SIGSEGV' }, 10);
    const { nodes, faults } = result(trace);
    expect(nodes.map(({ fate }) => fate)).to.deep.equal([
      'crashed',
      'correct',
      'correct',
      'crashed',
    ]);
    expect(faults).to.deep.equal([
      { kind: 'crash', node: 'n1', afterSends: 3 },
      { kind: 'killed', node: 'n4' },
      { kind: 'pause', node: 'n2', atMs: 7 },
      { kind: 'pause', node: 'n3', atMs: 7 },
    ]);
  });

  it('counts the messages sent until convergence, including those from before a restart', () => {
    const text = 'experiment: gossip\nnodes: {count: 2, inputs: [1, 5]}\naveraging: {cycles: 4}\n';
    const trace = new Trace();
    for (const [cycle, value] of [1, 2, 2, 3, 3].entries())
      trace.add('n1', 'average', { ...held(value, cycle), sent: 10 * cycle });
    // n2 restarts after sending 4 messages, and sends 2 more before the estimates converge.
    for (const [value, cycle, sent] of [
      [5, 0, 0],
      [4, 1, 4],
      [5, 0, 0],
      [3, 1, 2],
    ] as const)
      trace.add('n2', 'average', { ...held(value, cycle), sent });
    expect(result(trace, text).measures.averaging).to.include({
      nearAfter: 3,
      messagesToTolerance: 30 + 4 + 2,
    });
  });

  it('lists the input and the final estimate of each node', () => {
    const text = 'experiment: gossip\nnodes: {count: 2, inputs: [1, 5]}\naveraging: {cycles: 1}\n';
    const trace = new Trace()
      .add('n1', 'average', held(1, 0))
      .add('n2', 'average', held(5, 0))
      .add('n1', 'average', held(2.5, 1))
      .add('n2', 'average', held(3.5, 1))
      .add('n1', 'averaged', { value: 2.5 });
    const { nodes, measures } = result(trace, text);
    expect(nodes).to.deep.equal([
      { id: 'n1', fate: 'correct', published: 0, delivered: 0, input: 1, average: 2.5 },
      { id: 'n2', fate: 'correct', published: 0, delivered: 0, input: 5, average: null },
    ]);
    const { allowed, ...averaging } = measures.averaging!;
    expect(averaging).to.deep.equal({
      mean: 3,
      settled: 3,
      bias: 0,
      distance: 0.5,
      error: 0.5,
      nearAfter: null,
      messagesToTolerance: null,
      rmsError: 0.5,
      varianceFactor: 0.25 / 4,
      range: 4,
      variance: [4, 0.25],
    });
    expect(allowed).to.be.closeTo(0.004, 1e-9);
  });

  it('measures detection times and false alarms', () => {
    const text = 'experiment: gossip\nnodes: {count: 3}\nmembership: {}\n';
    const trace = new Trace();
    for (const node of ['n1', 'n2', 'n3']) {
      for (const id of ['n1', 'n2', 'n3'])
        if (id !== node) trace.add(node, 'member', seen(id, 'alive'), 1);
    }
    trace
      .add('master', 'gone', { id: 'n3', planned: true, cause: 'x' }, 1000)
      .add('n1', 'member', seen('n3', 'dead'), 2200)
      .add('n2', 'member', seen('n3', 'suspect'), 2000)
      .add('n2', 'member', seen('n3', 'dead'), 2500)
      .add('n1', 'member', seen('n2', 'suspect'), 9000)
      .add('master', 'end', { orderly: true }, 12_000);
    const { membership } = result(trace, text).measures;
    expect(membership?.detectionMs).to.deep.equal({ n3: { p50: 1200, p99: 1500, max: 1500 } });
    expect(membership).to.deep.include({ falseSuspicions: 1, falseRemovals: 0 });
  });

  const THEORIES: readonly [name: string, sets: readonly string[], kind: string | undefined][] = [
    ['infect-and-die on a reliable network', ['gossip.mode=spec'], 'reach'],
    ['infect-and-die with message loss', ['gossip.mode=spec', 'network.loss=0.1'], 'reach'],
    ['push gossip without a stop rule', ['gossip.mode=push'], 'rounds'],
    ['pull gossip without a stop rule', ['gossip.mode=pull'], 'rounds'],
    ['push-pull gossip without a stop rule', ['gossip.mode=push-pull'], 'rounds'],
    [
      'push gossip with a "counter" stop rule',
      ['gossip.mode=push', 'gossip.stop={counter: 2}'],
      'reach',
    ],
    [
      'pull gossip with a "counter" stop rule',
      ['gossip.mode=pull', 'gossip.stop={counter: 2}'],
      undefined,
    ],
    ['reliable gossip', [], undefined],
    [
      'spec with faults',
      ['gossip.mode=spec', 'faults.schedule=[{fault: loss, share: 1, atMs: 1}]'],
      undefined,
    ],
  ];
  for (const [name, sets, kind] of THEORIES) {
    it(`includes ${kind === undefined ? 'no prediction' : `the predicted ${kind}`} for ${name}`, () => {
      const trace = spreadOut();
      if (name.includes('faults')) trace.add('master', 'gone', { id: 'n4', planned: true }, 90);
      const { measures } = result(trace, SMALL_GOSSIP, ...sets);
      expect(measures.rumors?.theory?.kind).to.equal(kind);
    });
  }

  it('reports the measured number of rounds alongside the prediction', () => {
    const { measures } = result(spreadOut(), SMALL_GOSSIP, 'gossip.mode=push', 'gossip.roundMs=5');
    // Only rumor n2:1 reached every node. That took 10 ms, so the measured mean is two rounds of 5 ms.
    expect(measures.rumors).to.deep.include({ fanOut: 1 });
    expect(measures.rumors?.theory).to.deep.include({ kind: 'rounds', measuredMean: 2 });
  });
});
