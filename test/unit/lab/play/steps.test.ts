import { expect } from 'chai';
import { describe, it } from 'mocha';
import { play } from '../../../../pkg/lab/play/play.ts';
import { expectMentions } from '../../../support/facts.ts';
import { experimentOf } from '../../../support/experiments/simulate.ts';

const EXPERIMENT = experimentOf({
  nodes: { count: 5, inputs: [1, 2, 3, 4, 5] },
  agreement: { f: 1, epsilon: 0.1 },
  faults: { plan: [{ node: 'n2', afterSends: 6 }] },
});

describe('playback steps', () => {
  it('are the same regardless of which step playback starts from', async () => {
    const { steps } = await play(EXPERIMENT, { seed: 1 });
    expect(steps.kept).to.have.length(steps.total);
    const later = (await play(EXPERIMENT, { seed: 1, fromStep: 20 })).steps;
    expect(later.total).to.equal(steps.total);
    expect(later.kept.slice(1)).to.deep.equal(steps.kept.slice(21));
    const last = steps.kept.slice(0, 20).findLast(({ node, state }) => node === 'n1' && state);
    expect(later.before['n1']).to.equal(last?.state);
  });

  it('record the event, its effects, and the resulting state', async () => {
    const { steps, records } = await play(EXPERIMENT, { seed: 1 });
    const start = steps.kept.find(({ node, event }) => node === 'n1' && event === 'start');
    const sent = 'value (round: 0, value: 1)';
    const sending = start?.did.filter((deed) => deed.includes(sent)) ?? [];
    expect(sending).to.have.length(1);
    expectMentions(sending[0] ?? '', 'n2', 'n3', 'n4', 'n5');
    expect(JSON.parse(start?.state ?? '')).to.include({ round: 0, value: 1 });
    const crash = records.find(({ kind }) => kind === 'gone');
    const said = JSON.stringify({ id: 'n2', planned: true, cause: crash?.['cause'] });
    const death = steps.kept.find((step) => step.said === said);
    expect(death).to.deep.include({ node: 'n2', did: [] });
    expect(death?.atMs).to.be.closeTo(crash!.at, 1e-6);
  });
});
