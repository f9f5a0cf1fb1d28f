import { expect } from 'chai';
import { before, describe, it } from 'mocha';
import { GossipHistory } from '../../../../../pkg/kinds/gossip/checks/history.ts';
import { judgeGossip } from '../../../../../pkg/kinds/gossip/checks/registry.ts';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { edit, find } from '../../../../support/agreement/doctor.ts';
import {
  simulateGossip,
  type SimulatedGossip,
} from '../../../../support/gossip/simulate-gossip.ts';

/** n1 is partitioned and n2 is paused while rumors spread. Neither fault heals until the run shuts down. */
const TEXT = `experiment: gossip
engine: sim
nodes: {count: 6}
gossip: {messages: {count: 12}}
membership: {}
faults:
  schedule:
    - {fault: partition, nodes: [n1], atMs: 100}
    - {fault: pause, nodes: [n2], atMs: 300}
`;

describe('gossip checks with long-lasting faults', () => {
  let run: SimulatedGossip;
  before(async () => {
    run = await simulateGossip(TEXT);
  });
  const judge = (records: readonly TraceRecord[]) =>
    Object.fromEntries(
      judgeGossip(GossipHistory.of(run.plan, records)).checks.map(({ name, verdict }) => [
        name,
        verdict,
      ]),
    );

  it('pass when nodes miss rumors because of a partition and a pause that last until shutdown', () => {
    expect(find(run.records, { kind: 'fault', turn: 'heal' })).to.deep.include({ over: true });
    expect(new Set(Object.values(judge(run.records)))).to.deep.equal(new Set(['pass']));
  });

  it('report "coverage" and "reunion" failures when a partition heals early but the node never catches up', () => {
    const healed = edit(run.records, { kind: 'fault', turn: 'heal' }, { over: false, at: 1000 });
    expect(judge(healed)).to.deep.include({ coverage: 'fail', reunion: 'fail' });
  });
});
