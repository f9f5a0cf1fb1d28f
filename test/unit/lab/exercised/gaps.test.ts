import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../../pkg/config/load.ts';
import type { Exercised } from '../../../../pkg/experiment/common-result.ts';
import { gapsIn, type Gap } from '../../../../pkg/lab/exercised/gaps.ts';
import { totalsOf } from '../../../../pkg/lab/exercised/tally.ts';
import { SMALL_GOSSIP } from '../../../support/experiments/config.ts';
import { expectTold } from '../../../support/facts.ts';

/** The gaps in a search with one passing run, which exercised these faults. */
function gapsAfter(sets: readonly string[], faults: Exercised['faults']): readonly Gap[] {
  const config = loadConfig({ file: 'x.yaml', text: SMALL_GOSSIP, overrides: { sets } });
  const exercised = { faults, missed: {}, idle: {}, checks: {} };
  return gapsIn(totalsOf([{ verdict: 'pass', exercised }]), { config });
}

describe('gaps in the faults that a search exercised', () => {
  it("doesn't report any if the experiment asks for no faults", () => {
    expect(gapsAfter([], {})).to.deep.equal([]);
  });

  for (const [kind, set, setting] of [
    ['restart', 'faults.random.churn={stayMs: 1000, awayMs: 100}', 'faults.random.churn.stayMs'],
    ['loss', 'network.loss=0.1', 'network.loss'],
    ['duplicate', 'network.duplicate=0.1', 'network.duplicate'],
  ] as const) {
    it(`points to ${setting} if no run had a ${kind}`, () => {
      const gaps = gapsAfter([set], {});
      expect(gaps).to.have.length(1);
      expectTold(gaps[0]!.advice, setting);
    });

    it(`doesn't report any once a ${kind} has taken effect`, () => {
      const faults = { [kind]: { planned: 1, began: 1, effective: 1 } };
      expect(gapsAfter([set], faults)).to.deep.equal([]);
    });
  }
});
