import { expect } from 'chai';
import { describe, it } from 'mocha';
import { outsideModel } from '../../../../../pkg/kinds/agreement/rules/registry.ts';
import { agreementConfig, SMALL } from '../../../../support/experiments/config.ts';
import { expectMentions } from '../../../../support/facts.ts';

const label = (text: string): string | undefined =>
  outsideModel(agreementConfig({ file: 'x.yaml', text }));

describe('outsideModel', () => {
  it("returns undefined when the experiment meets the model's assumptions", () => {
    expect(label(SMALL)).to.equal(undefined);
    expect(label(`${SMALL}  outsideModel: label\n`)).to.equal(undefined);
  });

  it('lists every violated assumption when agreement.outsideModel is "label"', () => {
    const agreement = 'model: sync-byzantine, f: 2, outsideModel: label';
    const text = `experiment: agreement
nodes: {count: 6, inputs: {uniform: {min: 0, max: 1}}}
agreement: {${agreement}}
network: {loss: 0.1, delayMs: {mean: 3}}
faults: {allowOverBudget: true, liars: {nodes: [n1, n2, n3]}}`;
    const broken = label(text) ?? '';
    expectMentions(broken, 'agreement.f', 'sync-byzantine', 6, 1);
    expectMentions(broken, 'network.loss', 'network.delayMs');
    expectMentions(broken, 'faults', 3, 2);
  });
});
