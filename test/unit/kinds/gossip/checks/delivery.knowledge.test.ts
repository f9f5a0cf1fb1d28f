import { expect } from 'chai';
import { before, describe, it } from 'mocha';
import { GossipHistory } from '../../../../../pkg/kinds/gossip/checks/history.ts';
import { checkKnowledge } from '../../../../../pkg/kinds/gossip/checks/delivery.ts';
import type { TraceRecord } from '../../../../../pkg/trace/record.ts';
import { SMALL_GOSSIP } from '../../../../support/experiments/config.ts';
import { edit, interrupt, remove } from '../../../../support/agreement/doctor.ts';
import { expectMentions } from '../../../../support/facts.ts';
import {
  simulateGossip,
  type SimulatedGossip,
} from '../../../../support/gossip/simulate-gossip.ts';

/** Simulates four nodes that spread four rumors. */
const run = (faults = ''): Promise<SimulatedGossip> =>
  simulateGossip(`${SMALL_GOSSIP.replace('{}', '{messages: {count: 4}}')}engine: sim\n${faults}`);

const judge = ({ plan, records }: SimulatedGossip) =>
  checkKnowledge(GossipHistory.of(plan, records));

describe('the "knowledge" check', () => {
  let sound: SimulatedGossip;
  before(async () => {
    sound = await run();
  });
  const doctored = (doctor: (trace: readonly TraceRecord[]) => readonly TraceRecord[]) =>
    judge({ plan: sound.plan, records: doctor(sound.records) });

  it('passes in a fault-free run and reports how many rumors were confirmed by their origins', () => {
    const { verdict, detail } = judge(sound);
    expect(verdict).to.equal('pass');
    expectMentions(detail, 4);
  });

  it("passes when no rumor is confirmed because a node has crashed and there's no failure detector", async () => {
    const { verdict, detail } = judge(await run('faults: {plan: [{node: n1, afterSends: 1}]}\n'));
    expect(verdict).to.equal('pass');
    expectMentions(detail, 0, 4);
  });

  it('fails when an origin never reports completion even though all nodes are alive', () => {
    const { verdict, detail } = doctored((trace) =>
      remove(trace, { kind: 'complete', node: 'n3' }),
    );
    expect(verdict).to.equal('fail');
    expectMentions(detail, 'n3', 'n3:1');
  });

  it('fails when an origin reports completion too early', () => {
    const { verdict, detail } = doctored((trace) =>
      edit(trace, { kind: 'complete', node: 'n2' }, { at: 0 }),
    );
    expect(verdict).to.equal('fail');
    expectMentions(detail, 'n2', 'n2:1', 0);
  });

  it('is inconclusive when the run is interrupted', () => {
    expect(doctored(interrupt).verdict).to.equal('unknown');
  });
});
