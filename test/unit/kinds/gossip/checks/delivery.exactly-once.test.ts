import { expect } from 'chai';
import { before, describe, it } from 'mocha';
import { checkExactlyOnce } from '../../../../../pkg/kinds/gossip/checks/delivery.ts';
import { GossipHistory } from '../../../../../pkg/kinds/gossip/checks/history.ts';
import { spreadsOf } from '../../../../../pkg/kinds/gossip/checks/rumor-spread.ts';
import { SMALL_GOSSIP } from '../../../../support/experiments/config.ts';
import { edit, find, insert, interrupt } from '../../../../support/agreement/doctor.ts';
import { detailsOf, expectMentions } from '../../../../support/facts.ts';
import {
  simulateGossip,
  type SimulatedGossip,
} from '../../../../support/gossip/simulate-gossip.ts';

const TEXT = `${SMALL_GOSSIP}engine: sim\n`;
const RESTART =
  'faults: {schedule: [{fault: restart, nodes: [n3], atMs: 200, forMs: 100}]}\nforMs: 6000\n';

const judge = ({ plan, records }: SimulatedGossip) =>
  checkExactlyOnce(GossipHistory.of(plan, records));

describe('the "exactly-once" check', () => {
  let sound: SimulatedGossip;
  before(async () => {
    sound = await simulateGossip(TEXT);
  });
  const match = { kind: 'deliver', node: 'n2', id: 'n1:1' };

  it('passes in a fault-free run', () => {
    const { verdict, detail } = judge(sound);
    expect(verdict).to.equal('pass');
    expectMentions(detail, 30);
  });

  it('passes when a restarted node delivers a rumor that it had published before the restart', async () => {
    const restarted = await simulateGossip(`${TEXT}${RESTART}`);
    expect(find(restarted.records, { kind: 'deliver', node: 'n3', id: 'n3:1' }).at).above(300);
    expect(judge(restarted).verdict).to.equal('pass');
    const [spread] = spreadsOf(GossipHistory.of(restarted.plan, restarted.records)).filter(
      ({ id }) => id === 'n3:1',
    );
    expect([...(spread?.delivered.keys() ?? [])]).to.have.members(['n1', 'n2', 'n4']);
  });

  for (const { name, doctored, tells } of [
    {
      name: 'a rumor is delivered twice',
      doctored: () => insert(sound.records, match, {}),
      tells: ['n2', 'n1:1'],
    },
    {
      name: 'a node delivers its own rumor',
      doctored: () => insert(sound.records, match, { id: 'n2:1' }),
      tells: ['n2', 'n2:1'],
    },
    {
      name: 'a node delivers a rumor that was never published',
      doctored: () => edit(sound.records, match, { id: 'n1:9' }),
      tells: ['n2', 'n1:9'],
    },
  ]) {
    it(`fails when ${name}`, () => {
      const outcome = judge({ plan: sound.plan, records: doctored() });
      expect(outcome.verdict).to.equal('fail');
      expectMentions(detailsOf(outcome), ...tells);
    });
  }

  it('is inconclusive when the run is interrupted', () => {
    const records = interrupt(sound.records);
    expect(judge({ plan: sound.plan, records }).verdict).to.equal('unknown');
  });
});
