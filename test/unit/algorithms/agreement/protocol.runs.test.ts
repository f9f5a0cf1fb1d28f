/** Tests complete in-memory agreement runs under a variety of network conditions and adversaries. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { provenFactor } from '../../../../pkg/algorithms/agreement/bounds/contraction.ts';
import type { AgreementPlan } from '../../../../pkg/algorithms/agreement/plan.ts';
import { div } from '../../../../pkg/core/rational.ts';
import { AgreementHistory } from '../../../../pkg/kinds/agreement/checks/history.ts';
import { roundsTable } from '../../../../pkg/kinds/agreement/checks/rounds-table.ts';
import { trafficOf } from '../../../../pkg/checkers/traffic.ts';
import { millis, nodeId, type NodeId } from '../../../../pkg/core/ids.ts';
import { Random } from '../../../../pkg/core/random.ts';
import { randomCrashPlan } from '../../../../pkg/faults/crash-plan.ts';
import type { TraceRecord } from '../../../../pkg/trace/record.ts';
import { expectMentions } from '../../../support/facts.ts';
import { memoryRun, passingRun } from '../../../support/experiments/memory-run.ts';
import { idsOf, planOf, randomInputs } from '../../../support/agreement/plans.ts';
import { judgeAgreement } from '../../../support/judge-agreement.ts';

const traffic = (plan: AgreementPlan, records: readonly TraceRecord[]) =>
  trafficOf(AgreementHistory.of(plan, records)).totals;

describe('runs in which messages for future rounds arrive early @slow', () => {
  // Mishandling early messages easily causes a deadlock. The implementation that Murmuration replaces hung in 86% of
  // these runs, and in every run with 8 or 16 nodes.
  for (const [n, f] of [
    [4, 1],
    [8, 2],
    [16, 5],
  ] as const) {
    it(`terminate and pass for 120 seeds with n = ${n} and f = ${f}`, () => {
      let early = 0;
      for (let seed = 0; seed < 120; seed++) {
        const random = Random.fromSeed(seed).fork(`hang:${n}`);
        const crashes = randomCrashPlan({
          candidates: idsOf(n),
          budget: f,
          probability: 0.03,
          random,
        });
        const plan = planOf({ inputs: randomInputs(n, random), f, crashes });
        const faults = { delay: { kind: 'exponential', mean: 50 } } as const;
        early += traffic(plan, passingRun({ plan, seed, faults })).early;
      }
      expect(early).to.be.above(120);
    });
  }

  it('crash exactly f nodes when the crash probability is 1', () => {
    for (let seed = 0; seed < 30; seed++) {
      const random = Random.fromSeed(seed);
      const crashes = randomCrashPlan({ candidates: idsOf(16), budget: 5, probability: 1, random });
      const plan = planOf({ inputs: randomInputs(16, random), f: 5, crashes });
      const records = passingRun({ plan, seed });
      expect(records.filter(({ kind }) => kind === 'crash')).to.have.length(5);
    }
  });
});

describe('runs on an unreliable network @slow', () => {
  const delay = { kind: 'uniform', min: 0, max: 20 } as const;

  for (const model of ['async-crash', 'async-byzantine'] as const) {
    for (const stop of ['master', 'rounds', 'local'] as const) {
      it(`pass with 30% message loss when resendMs is set: ${model}, stop: ${stop}`, () => {
        for (let seed = 0; seed < 15; seed++) {
          const random = Random.fromSeed(seed).fork('lossy');
          const plan = planOf({
            inputs: randomInputs(7, random),
            model,
            rule: 'midpoint',
            stop,
            resendMs: millis(50),
          });
          const faults = { delay, loss: 0.3, duplicate: 0.1, reorder: 0.2 };
          expect(traffic(plan, passingRun({ plan, seed, faults })).droppedByFault).to.be.above(0);
        }
      });
    }
  }

  it('pass when messages are duplicated and reordered', () => {
    for (let seed = 0; seed < 40; seed++) {
      const random = Random.fromSeed(seed).fork('duplicates');
      const plan = planOf({ inputs: randomInputs(7, random), f: 2 });
      const totals = traffic(
        plan,
        passingRun({ plan, seed, faults: { delay, duplicate: 0.5, reorder: 0.5 } }),
      );
      expect(totals.duplicate + totals.late).to.be.above(0);
    }
  });

  it("are inconclusive when lost messages aren't retransmitted", () => {
    const plan = planOf({ inputs: [0, 0.4, 0.7, 1], stop: 'rounds' });
    const { records } = memoryRun({ plan, seed: 1, faults: { loss: 0.5 } });
    expect(judgeAgreement(plan, records).verdict).to.equal('unknown');
  });

  it('are inconclusive, with a hint about network.roundMs, when delays exceed the synchronous round length', () => {
    const plan = planOf({
      inputs: [0, 0.4, 0.7, 1],
      model: 'sync-crash',
      rule: 'mean',
      stop: 'rounds',
    });
    const { records } = memoryRun({
      plan,
      seed: 1,
      faults: { delay: { kind: 'uniform', min: 0, max: 150 } },
    });
    const { verdict, checks } = judgeAgreement(plan, records);
    expect(verdict).to.equal('unknown');
    expect(checks.filter((check) => check.verdict === 'fail')).to.deep.equal([]);
    const synchrony = checks.find(({ name }) => name === 'synchrony');
    expectMentions(synchrony?.detail ?? '', 'network.roundMs', 100);
  });
});

describe('runs that are disrupted externally @slow', () => {
  it('pass when f nodes are killed, even though those nodes report no results', () => {
    for (let seed = 0; seed < 40; seed++) {
      const random = Random.fromSeed(seed).fork('kills');
      const plan = planOf({ inputs: randomInputs(7, random), f: 2 });
      const kills = ['n3', 'n6'].map((id) => ({ node: nodeId(id), at: random.uniform(0, 60) }));
      passingRun({ plan, seed, kills, faults: { delay: { kind: 'uniform', min: 0, max: 20 } } });
    }
  });

  it('are inconclusive rather than failing when more than f nodes are killed', () => {
    for (let seed = 0; seed < 40; seed++) {
      const random = Random.fromSeed(seed).fork('kills');
      const plan = planOf({ inputs: randomInputs(7, random), f: 2 });
      const kills = ['n3', 'n4', 'n6'].map((id) => ({
        node: nodeId(id),
        at: random.uniform(0, 10),
      }));
      const faults = { delay: { kind: 'uniform', min: 5, max: 20 } } as const;
      const { records } = memoryRun({ plan, seed, kills, faults });
      expect(judgeAgreement(plan, records).verdict, `seed ${seed}`).to.equal('unknown');
    }
  });

  it('are inconclusive rather than failing when interrupted at a random time', () => {
    for (let seed = 0; seed < 60; seed++) {
      const random = Random.fromSeed(seed).fork('interruptions');
      const plan = planOf({
        inputs: randomInputs(7, random),
        f: 2,
        model: seed % 2 === 0 ? 'async-crash' : 'sync-crash',
      });
      const faults = { delay: { kind: 'uniform', min: 5, max: 20 } } as const;
      const { records } = memoryRun({ plan, seed, interruptAt: random.uniform(0, 15), faults });
      expect(judgeAgreement(plan, records).verdict, `seed ${seed}`).to.equal('unknown');
    }
  });
});

/** Returns the measured contraction factor of each round, skipping rounds that start with zero spread. */
function factors(plan: AgreementPlan, records: readonly TraceRecord[]) {
  const rows = roundsTable(AgreementHistory.of(plan, records));
  return rows.slice(1).flatMap(({ spread }, index) => {
    const before = rows[index]?.spread;
    return before === undefined || before.n === 0n ? [] : [div(spread, before)];
  });
}

describe('the worst-case adversary', () => {
  it('attains the proven async-crash contraction factor in every round using only message delays', () => {
    // The seven low-valued nodes hear from each other. The three high-valued nodes hear from each other and from four
    // of the low-valued nodes.
    const seven = new Set<NodeId>(idsOf(7));
    const three = new Set<NodeId>(idsOf(10).slice(3));
    const latency = (from: NodeId, to: NodeId): number =>
      (seven.has(to) ? seven : three).has(from) ? 1 : 1e6;
    for (const rule of ['mean', 'midpoint', 'select'] as const) {
      const inputs = [0, 0, 0, 0, 0, 0, 0, 1, 1, 1];
      const plan = planOf({ inputs, rule, f: 3, arithmetic: 'rational', stop: 'rounds' });
      const want = provenFactor({ model: 'async-crash', rule, n: 10, f: 3 })!;
      const measured = factors(plan, passingRun({ plan, seed: 1, latency }));
      expect(measured.length, rule).to.be.above(3);
      for (const factor of measured) expect(factor, rule).to.deep.equal(want);
    }
  });

  it('attains the proven sync-byzantine contraction factor in the first round by equivocating', () => {
    // One honest node with a high value is enough to produce the worst case for the `select` and `midpoint` rules.
    for (const rule of ['midpoint', 'select'] as const) {
      const plan = planOf({
        inputs: [0, 0, 0, 0, 1, 0.5, 0.5],
        model: 'sync-byzantine',
        rule,
        f: 2,
        arithmetic: 'rational',
        stop: 'rounds',
        liars: ['n6', 'n7'].map(nodeId),
      });
      const [first] = factors(plan, passingRun({ plan, seed: 1, strategy: 'split-brain' }));
      expect(first, rule).to.deep.equal(provenFactor({ model: plan.model, rule, n: 7, f: 2 }));
    }
  });

  it('leaves c/n of the spread after a synchronous round with c crashes, and none after the next round', () => {
    // The two highest-valued nodes crash after sending to only three of the five others.
    const crashes = ['n6', 'n7'].map((id) => ({ node: nodeId(id), afterSends: 3 }));
    const plan = planOf({
      inputs: [0, 0, 0, 0, 0, 1, 1],
      model: 'sync-crash',
      rule: 'mean',
      f: 2,
      arithmetic: 'rational',
      stop: 'rounds',
      crashes,
    });
    const records = passingRun({ plan, seed: 1 });
    const spreads = roundsTable(AgreementHistory.of(plan, records)).map(({ spread }) => spread);
    expect(spreads.slice(0, 3).map(({ n, d }) => `${n}/${d}`)).to.deep.equal(['1/1', '2/7', '0/1']);
  });
});

describe('round counts estimated by each node ("stop: local") @slow', () => {
  // One input is an outlier. A node that receives it must stay within the range that the other nodes used to estimate
  // their round counts. In the Byzantine model, we also forge random values, which would let the outlier through if
  // nodes trimmed too few values.
  for (const model of ['async-crash', 'async-byzantine'] as const) {
    it(`are high enough to reach agreement despite an outlier input, for 100 seeds in ${model}`, () => {
      for (let seed = 0; seed < 100; seed++) {
        const [inputs, liars] =
          model === 'async-crash'
            ? [[1, 0, 0, 0], []]
            : [[1, 0, 0, 0.05, 0.05, 0.9], [nodeId('n6')]];
        const plan = planOf({ inputs, model, rule: 'midpoint', stop: 'local', liars });
        const faults = { delay: { kind: 'exponential', mean: 50 } } as const;
        passingRun({ plan, seed, faults, strategy: 'random' });
      }
    });
  }
});
