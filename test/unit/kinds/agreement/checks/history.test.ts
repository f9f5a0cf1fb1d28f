/**
 * An in-memory run's trace must be reproducible, and its check results must not depend on how it's recorded or stored.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { compare } from '../../../../../pkg/core/rational.ts';
import { AgreementHistory } from '../../../../../pkg/kinds/agreement/checks/history.ts';
import { roundsTable } from '../../../../../pkg/kinds/agreement/checks/rounds-table.ts';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import type { JsonObject } from '../../../../../pkg/core/json.ts';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { memoryRun, passingRun } from '../../../../support/experiments/memory-run.ts';
import { planOf } from '../../../../support/agreement/plans.ts';
import { judgeAgreement } from '../../../../support/judge-agreement.ts';

describe('a trace', () => {
  const plan = planOf({
    inputs: [0.3, 0.4, 0.5, 0.9, 0.1, 0.75, 0.2],
    f: 2,
    crashes: [{ node: nodeId('n2'), afterSends: 9 }],
  });
  const options = {
    plan,
    seed: 5,
    faults: { delay: { kind: 'uniform', min: 0, max: 20 } },
  } as const;

  it('is identical for the same seed, and differs for another seed', () => {
    const [one, same, other] = [5, 5, 6].map((seed) =>
      JSON.stringify(memoryRun({ ...options, seed }).records),
    );
    expect(one).to.equal(same).and.to.not.equal(other);
  });

  it("gets the same check results regardless of how the nodes' records are interleaved", () => {
    const { records } = memoryRun(options);
    const gathered = [nodeId('master'), ...plan.ids.toReversed()].flatMap((id) =>
      records.filter(({ node }) => node === id),
    );
    expect(judgeAgreement(plan, gathered)).to.deep.equal(judgeAgreement(plan, records));
  });

  it('gets the same check results with and without "trace.level: full"', () => {
    const full = memoryRun({ ...options, full: true }).records;
    expect(full.some(({ kind }) => kind === 'receive')).to.equal(true);
    expect(judgeAgreement(plan, full)).to.deep.equal(
      judgeAgreement(plan, memoryRun(options).records),
    );
  });

  it('gets the same check results after a JSON round trip', () => {
    const { records } = memoryRun(options);
    const read = records.map((record) => JSON.parse(JSON.stringify(record)) as TraceRecord);
    expect(judgeAgreement(plan, read)).to.deep.equal(judgeAgreement(plan, records));
  });

  it('passes its checks even when a node crashes in a later round than the last one that it recorded @slow', () => {
    let ahead = 0;
    for (let seed = 0; seed < 60; seed++) {
      const inputs = [0, 1, 2, 3, 4, 5];
      const crashes = [{ node: nodeId('n4'), afterSends: 7 }];
      const crashing = planOf({ inputs, f: 2, rule: 'midpoint', stop: 'rounds', crashes });
      const faults = { delay: { kind: 'exponential', mean: 50 } } as const;
      const records = passingRun({ plan: crashing, seed, faults });
      const { view } = records.find(({ kind }) => kind === 'crash')!;
      const node = AgreementHistory.of(crashing, records).nodes.get(nodeId('n4'))!;
      if (Number((view as JsonObject)['round']) > node.lastRound) ahead += 1;
    }
    expect(ahead).to.be.above(0);
  });

  it('shows a spread that never grows from one round to the next', () => {
    const table = roundsTable(AgreementHistory.of(plan, memoryRun(options).records));
    for (const [index, { spread }] of table.entries()) {
      if (index > 0) expect(compare(spread, table[index - 1]!.spread)).to.be.at.most(0);
    }
  });
});
