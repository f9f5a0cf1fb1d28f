import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../../pkg/config/load.ts';
import type { Exercised } from '../../../../pkg/experiment/common-result.ts';
import { gapsIn, untriedIn, type Gap } from '../../../../pkg/lab/exercised/gaps.ts';
import { totalsOf } from '../../../../pkg/lab/exercised/tally.ts';
import { SMALL_GOSSIP } from '../../../support/experiments/config.ts';
import { expectMentions } from '../../../support/facts.ts';

/** Returns the coverage gaps for a search whose only run passed and exercised these faults. */
function gapsAfter(sets: readonly string[], faults: Exercised['faults']): readonly Gap[] {
  const config = loadConfig({ file: 'x.yaml', text: SMALL_GOSSIP, overrides: { sets } });
  const exercised = { faults, missed: {}, idle: {}, checks: {} };
  return gapsIn(totalsOf([{ verdict: 'pass', exercised }]), { config });
}

describe('gapsIn', () => {
  it('reports no gaps if the experiment configures no faults', () => {
    expect(gapsAfter([], {})).to.deep.equal([]);
  });

  for (const [kind, set, setting] of [
    ['restart', 'faults.random.churn={stayMs: 1000, awayMs: 100}', 'faults.random.churn.stayMs'],
    ['loss', 'network.loss=0.1', 'network.loss'],
    ['duplicate', 'network.duplicate=0.1', 'network.duplicate'],
  ] as const) {
    it(`suggests changing ${setting} if the configured "${kind}" fault never occurred`, () => {
      const gaps = gapsAfter([set], {});
      expect(gaps).to.have.length(1);
      expectMentions(gaps[0]!.advice, setting);
    });

    it(`reports no coverage gaps once a "${kind}" fault has taken effect`, () => {
      const faults = { [kind]: { planned: 1, began: 1, effective: 1 } };
      expect(gapsAfter([set], faults)).to.deep.equal([]);
    });
  }
});

describe('untriedIn', () => {
  it('suggests an untested fault only if every combination in the sweep supports it', () => {
    const text = 'experiment: agreement\nnodes: {inputs: [0, 1, 2, 3, 4, 5]}\nagreement: {f: 1}';
    const configs = ['async-byzantine', 'async-witness'].map((model) =>
      loadConfig({ file: 'x.yaml', text, overrides: { sets: [`agreement.model=${model}`] } }),
    );
    const exercised = { faults: {}, missed: {}, idle: {}, checks: {} };
    const totals = totalsOf([{ verdict: 'pass', exercised }]);
    expect(untriedIn(totals, configs.slice(0, 1)).join()).to.include('network.loss');
    expect(untriedIn(totals, configs).join()).to.include('pauses').and.not.include('network.loss');
  });
});
