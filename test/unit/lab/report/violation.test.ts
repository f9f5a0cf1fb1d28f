import { expect } from 'chai';
import { describe, it } from 'mocha';
import { violationIn } from '../../../../pkg/lab/report/violation.ts';
import { agreementConfig, SMALL } from '../../../support/experiments/config.ts';
import { expectMentions } from '../../../support/facts.ts';
import { Trace } from '../../../support/experiments/records.ts';
import { planRun } from '../../../../pkg/lab/planner.ts';

const { plan } = planRun(agreementConfig({ file: 'x.yaml', text: SMALL }), 7).setup;

const begun = (): Trace => new Trace().round(0, { n1: 1, n2: 2, n3: 3 });

describe('violationIn', () => {
  it('finds the first decision that violates epsilon-agreement', () => {
    const { records } = begun()
      .add('n1', 'decide', { round: 0, value: 1 }, 1)
      .add('n2', 'decide', { round: 0, value: 2 }, 2)
      .add('n3', 'decide', { round: 0, value: 3 }, 3)
      .add('master', 'end', { orderly: true }, 4);
    const { step, finding } = violationIn(plan, records, 'epsilon-agreement') ?? {};
    expect(step).to.include({ node: 'n2', kind: 'decide', at: 2 });
    expectMentions(finding?.detail ?? '', 'n1', 1, 'n2', 2);
  });

  it('returns undefined when the check passes or no single step violates it', () => {
    const { records } = begun().add('master', 'end', { orderly: true }, 4);
    expect(violationIn(plan, records, 'validity')).to.equal(undefined);
    expect(violationIn(plan, records, 'termination')).to.equal(undefined);
  });
});
