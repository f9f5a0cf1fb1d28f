import { expect } from 'chai';
import { before, describe, it } from 'mocha';
import { checkMass } from '../../../../../pkg/kinds/gossip/checks/averaging.ts';
import { GossipHistory } from '../../../../../pkg/kinds/gossip/checks/history.ts';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { edit, find, interrupt } from '../../../../support/agreement/doctor.ts';
import { expectMentions } from '../../../../support/facts.ts';
import {
  simulateGossip,
  type SimulatedGossip,
} from '../../../../support/gossip/simulate-gossip.ts';

const TEXT = `experiment: gossip
engine: sim
nodes: {count: 4, inputs: [1, 2, 3, 10]}
averaging: {cycles: 5}
`;

describe('the "mass" check', () => {
  let sound: SimulatedGossip;
  before(async () => {
    sound = await simulateGossip(TEXT);
  });
  const judge = (records: readonly TraceRecord[]) =>
    checkMass(GossipHistory.of(sound.plan, records));
  const last = { kind: 'average', cycle: 5, node: 'n2' };
  /** Adds 1 to the given fields in n2's final record. */
  const changed = (...fields: readonly string[]) =>
    edit(sound.records, last, (record) =>
      Object.fromEntries(fields.map((field) => [field, Number(record[field]) + 1])),
    );

  it('passes when mass is conserved', () => {
    expect(judge(sound.records).verdict).to.equal('pass');
  });

  it("fails when a node's mass doesn't match what it sent and received", () => {
    const { verdict, detail } = judge(changed('mass'));
    expect(verdict).to.equal('fail');
    const mass = Number(find(sound.records, last)['mass']);
    expectMentions(detail, 'n2', mass + 1, mass);
  });

  it('fails when the total weight has changed and no messages are in flight', () => {
    const { verdict, detail } = judge(changed('weight'));
    expect(verdict).to.equal('fail');
    expectMentions(detail, 16, 5, 4);
  });

  it('is inconclusive when an exchange is still in progress at the end', () => {
    const { verdict, detail } = judge(changed('mass', 'receivedMass'));
    expect(verdict).to.equal('unknown');
    expectMentions(detail, 0.25, 'averaging.cycleMs');
  });

  it('is inconclusive when the run is interrupted', () => {
    expect(judge(interrupt(sound.records)).verdict).to.equal('unknown');
  });
});
