import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { AgreementPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import type { JsonObject } from '../../../pkg/core/json.ts';
import type { AgreementResult } from '../../../pkg/kinds/agreement/result.ts';
import type { RunPlan } from '../../../pkg/experiment/plan.ts';
import { buildResult } from '../../../pkg/lab/result.ts';
import { agreementConfig, SMALL } from '../../support/experiments/config.ts';
import { expectMentions } from '../../support/facts.ts';
import { Trace } from '../../support/experiments/records.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { judgeAgreement } from '../../support/judge-agreement.ts';

function planned(...sets: string[]): RunPlan<AgreementPlan> {
  return planRun(agreementConfig({ file: 'x.yaml', text: SMALL, overrides: { sets } }), 7);
}

/** Builds the result of a minimal experiment from this trace. `sets` overrides its settings. */
function result(trace: Trace, ...sets: string[]): AgreementResult {
  const plan = planned(...sets);
  const read = buildResult({
    plan,
    resolved: { ...plan.config, seed: 7 },
    records: trace.records,
    ending: { cause: 'all is said', orderly: true, startupMs: 12.4, runMs: 99.5 },
  });
  // Round-trip through JSON to drop undefined fields, so that we see what a script would read.
  const json: AgreementResult = JSON.parse(JSON.stringify(read));
  return json;
}

/** Builds one node's message counts from [sent, dropped, received] for each peer. */
function counts(peers: Readonly<Record<string, readonly [number, number, number]>>): JsonObject {
  const sum = (column: 0 | 1 | 2): number =>
    Object.values(peers).reduce((total, triple) => total + triple[column], 0);
  return {
    sent: sum(0),
    received: sum(2),
    droppedByFault: sum(1),
    duplicatedByFault: 0,
    bytes: 10 * (sum(0) - sum(1)),
    byKind: { value: sum(0) },
    peers,
    view: { late: 1, early: 2, duplicate: 0 },
  };
}

const BYZANTINE = [
  'agreement.model=sync-byzantine',
  'nodes={count: 4, inputs: [1, 2, 3, 4]}',
  'faults.liars={nodes: 1, strategy: split-brain}',
];

describe('buildResult', () => {
  it('fills in every result field for a completed run', () => {
    const trace = new Trace()
      .round(0, { n1: 1, n2: 2, n3: 3 })
      .round(1, { n1: 2, n2: 2, n3: 2.25 });
    for (const [id, value] of Object.entries({ n1: 2, n2: 2, n3: 2.25 })) {
      const others = ['n1', 'n2', 'n3'].filter((other) => other !== id);
      trace.add(id, 'decide', { round: 1, value });
      trace.add(
        id,
        'counts',
        counts(Object.fromEntries(others.map((other) => [other, [2, 0, 2]]))),
      );
    }
    const { config, summary, exercised, ...rest } = result(
      trace.add('master', 'end', { orderly: true }),
    );
    expect(exercised).to.deep.include({ faults: {}, missed: {} });
    expect(exercised?.checks).to.include({ validity: 1, synchrony: 0 });
    const { verdict, checks } = judgeAgreement(planned().setup.plan, trace.records);
    expect(checks.find(({ name }) => name === 'epsilon-agreement')?.verdict).to.equal('fail');
    expect(config).to.deep.equal({ ...agreementConfig({ file: 'x.yaml', text: SMALL }), seed: 7 });
    expectMentions(summary ?? '', 3, 0.25);
    expect(rest).to.deep.equal({
      version: 1,
      experiment: 'agreement',
      name: 'x',
      engine: 'tcp',
      seed: 7,
      verdict,
      cause: 'all is said',
      checks: checks.map((check) =>
        Object.fromEntries(Object.entries(check).filter(([key]) => key !== 'safety')),
      ),
      roundsToAgreement: null,
      nodes: [
        { id: 'n1', input: 1, fate: 'correct', decision: 2, round: 1 },
        { id: 'n2', input: 2, fate: 'correct', decision: 2, round: 1 },
        { id: 'n3', input: 3, fate: 'correct', decision: 2.25, round: 1 },
      ],
      rounds: [
        { round: 0, spread: 2, values: { n1: 1, n2: 2, n3: 3 }, bound: 2, lowerBound: 2 },
        { round: 1, spread: 0.25, values: { n1: 2, n2: 2, n3: 2.25 }, bound: 1, lowerBound: 2 / 9 },
      ],
      perRound: { messages: 6, bytes: 60, formula: 6 },
      traffic: {
        sent: 12,
        received: 12,
        bytes: 120,
        lostToCrash: 0,
        lostToSevered: 0,
        droppedByFault: 0,
        duplicatedByFault: 0,
        late: 3,
        early: 6,
        duplicate: 0,
        byKind: { value: 12 },
      },
      faults: [],
      timing: { startupMs: 12, runMs: 100 },
    });
  });

  it('reports no decisions, rounds, or traffic for a run that never started', () => {
    const { nodes, rounds, faults, traffic } = result(new Trace());
    const node = { fate: 'correct', decision: null, round: null };
    expect(nodes).to.deep.equal([
      { id: 'n1', input: 1, ...node },
      { id: 'n2', input: 2, ...node },
      { id: 'n3', input: 3, ...node },
    ]);
    expect(rounds).to.deep.equal([]);
    expect(faults).to.deep.equal([]);
    expect(traffic).to.deep.include({ sent: 0, received: 0, lostToCrash: 0, byKind: {} });
  });

  it('distinguishes planned crashes from unplanned ones', () => {
    const trace = new Trace()
      .round(0, { n1: 1, n2: 2, n3: 3 })
      .round(1, { n1: 1.5, n2: 2 })
      .add('n2', 'crash', { afterSends: 3 })
      .add('master', 'gone', { id: 'n2', planned: true, cause: 'SIGKILL' })
      .add('master', 'gone', { id: 'n3', planned: false, cause: 'SIGSEGV' });
    const { nodes, faults } = result(trace);
    expect(nodes).to.deep.equal([
      { id: 'n1', input: 1, fate: 'correct', decision: null, round: 1 },
      { id: 'n2', input: 2, fate: 'crashed', decision: null, round: 1 },
      { id: 'n3', input: 3, fate: 'crashed', decision: null, round: 0 },
    ]);
    expect(faults).to.deep.equal([
      { kind: 'crash', node: 'n2', afterSends: 3, round: 1 },
      { kind: 'killed', node: 'n3', round: 0 },
    ]);
  });

  it('reports no round for a node that crashed before starting', () => {
    const trace = new Trace().add('master', 'gone', { id: 'n1', planned: false, cause: 'x' });
    const { nodes, faults } = result(trace);
    expect(nodes[0]).to.deep.include({ fate: 'crashed', round: null });
    expect(faults).to.deep.equal([{ kind: 'killed', node: 'n1' }]);
  });

  it('counts messages lost to a crash', () => {
    const trace = new Trace()
      .add('n2', 'crash', { afterSends: 3 })
      .add('n2', 'counts', counts({ n1: [2, 0, 0], n3: [1, 1, 0] }))
      .add('n1', 'counts', counts({ n2: [4, 0, 1], n3: [3, 0, 3] }))
      .add('n3', 'counts', counts({ n2: [4, 1, 0], n1: [3, 0, 3] }));
    // Of the 17 messages, 7 arrived and 2 were dropped. The other 8 were lost to n2's crash: 7 that were sent to n2,
    // and 1 that n2 sent.
    expect(result(trace).traffic).to.deep.include({
      sent: 17,
      received: 7,
      droppedByFault: 2,
      lostToCrash: 8,
    });
  });

  it('keeps the decision of a node that crashed afterward', () => {
    const trace = new Trace()
      .round(0, { n1: 1 })
      .add('n1', 'decide', { round: 0, value: 1 })
      .add('n1', 'crash', { afterSends: 2 });
    expect(result(trace).nodes[0]).to.deep.equal({
      id: 'n1',
      input: 1,
      fate: 'crashed',
      decision: 1,
      round: 0,
    });
  });

  it('lists Byzantine nodes but excludes their values from the rounds', () => {
    const trace = new Trace()
      .round(0, { n1: 1, n2: 2, n3: 3, n4: 4 })
      .round(1, { n4: 99 })
      .add('n4', 'decide', { round: 1, value: 99 });
    const { nodes, rounds, faults } = result(trace, ...BYZANTINE);
    expect(nodes[3]).to.deep.include({ id: 'n4', fate: 'byzantine', decision: 99, round: 1 });
    expect(rounds).to.deep.equal([
      { round: 0, spread: 2, values: { n1: 1, n2: 2, n3: 3 }, bound: 2, lowerBound: 2 },
    ]);
    expect(faults).to.deep.equal([{ kind: 'liar', node: 'n4', strategy: 'split-brain' }]);
  });

  it("lists both the Byzantine fault and the crash for a Byzantine node that's killed", () => {
    const trace = new Trace()
      .round(0, { n4: 4 })
      .add('master', 'gone', { id: 'n4', planned: false, cause: 'x' });
    const { nodes, faults } = result(trace, ...BYZANTINE);
    expect(nodes[3]).to.deep.include({ fate: 'byzantine' });
    expect(faults.map(({ kind }) => kind)).to.deep.equal(['liar', 'killed']);
  });

  it('includes exact spreads only with rational arithmetic', () => {
    const trace = new Trace().round(0, { n1: '1/3', n2: '2/7', n3: 0.5 }).round(1, { n1: '5' });
    const { rounds } = result(
      trace,
      'agreement.arithmetic=rational',
      'nodes.inputs=["1/3", "2/7", 0.5]',
    );
    expect(rounds).to.deep.equal([
      {
        round: 0,
        spread: 3 / 14,
        values: { n1: '1/3', n2: '2/7', n3: 0.5 },
        bound: 3 / 14,
        lowerBound: 3 / 14,
        exactSpread: '3/14',
        exactBound: '3/14',
      },
      {
        round: 1,
        spread: 0,
        values: { n1: '5' },
        partial: true,
        bound: 3 / 28,
        lowerBound: 1 / 42,
        exactSpread: '0',
        exactBound: '3/28',
      },
    ]);
    // In floating point, 0.3 - 0.1 is 0.19999999999999998. That's also the exact difference between the two doubles, so
    // it's the spread that we expect.
    const [floats] = result(new Trace().round(0, { n1: 0.1, n2: 0.3 })).rounds;
    const apart = 0.3 - 0.1;
    expect(floats).to.deep.equal({
      round: 0,
      spread: apart,
      values: { n1: 0.1, n2: 0.3 },
      partial: true,
      bound: apart,
      lowerBound: apart,
    });
  });

  it('clamps a spread that overflows a double to Number.MAX_VALUE', () => {
    const far = new Trace().round(0, { n1: -1.7e308, n2: 1.7e308 });
    expect(result(far).rounds[0]?.spread).to.equal(Number.MAX_VALUE);
    const exact = new Trace().round(0, { n1: '1e400', n2: 0 });
    const [round] = result(exact, 'agreement.arithmetic=rational').rounds;
    expect(round?.spread).to.equal(Number.MAX_VALUE);
    expect(round?.exactSpread).to.equal(`1${'0'.repeat(400)}`);
  });

  it("sets outsideModel only when the run violates its model's assumptions", () => {
    const labelled = result(new Trace(), 'agreement.f=2', 'agreement.outsideModel=label');
    expectMentions(labelled.outsideModel ?? '', 'agreement.f');
    expect(result(new Trace())).to.not.have.property('outsideModel');
  });
});
