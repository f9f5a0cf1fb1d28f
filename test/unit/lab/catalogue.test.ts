import { expect } from 'chai';
import { describe, it } from 'mocha';
import { RULES } from '../../../pkg/algorithms/agreement/plan.ts';
import { describeSetting } from '../../../pkg/config/describe-setting.ts';
import { CATALOGUE, CUSTOM_RULE_NAME } from '../../../pkg/lab/catalogue.ts';
import { agreementConfig, configErrorLines } from '../../support/experiments/config.ts';

const NEEDED: Readonly<Record<string, object>> = {
  'sync-fca': { arithmetic: 'rational' },
  'async-binary': { arithmetic: 'rational' },
  'async-delphi': { arithmetic: 'rational', delphi: { rho0: 0.1, delta: 1 } },
};

function experimentText(model: string, settings: object = {}, n = 11): string {
  const inputs = Array.from({ length: n }, (_, index) => index % 2);
  const agreement = { model, f: 2, ...NEEDED[model], ...settings };
  return JSON.stringify({ experiment: 'agreement', nodes: { inputs }, agreement });
}

const isRejected = (setting: string, text: string): boolean =>
  configErrorLines(text).some((line) => line.includes(`agreement.${setting} `));

describe('the model catalog', () => {
  for (const { name, rules, defaultRule, customRules, requirement } of CATALOGUE.models) {
    it(`lists exactly the rules that ${name} accepts`, () => {
      const accepted = RULES.filter(
        (rule) => configErrorLines(experimentText(name, { rule })).length === 0,
      );
      expect(accepted).to.have.members([...rules]);
      expect(isRejected('rule', experimentText(name, { rule: { file: './mine.mjs' } }))).to.equal(
        !customRules,
      );
    });

    it(`lists the default rule that ${name} uses, and agrees with the help text for agreement.rule`, () => {
      expect(
        agreementConfig({ file: 'x.yaml', text: experimentText(name) }).agreement.rule,
      ).to.equal(defaultRule);
      const { meaning, defaults } = describeSetting('agreement.rule');
      const clauses = meaning[0]?.text.split('Default: ')[1]?.split('; ') ?? [];
      const clause = clauses.find((text) => text.includes(`\`${name}\``)) ?? clauses.at(-1);
      expect(clause).to.include(`\`${defaultRule}\``);
      expect(defaults).to.deep.equal([{ scope: '', text: '' }]);
    });

    it(`lists the number of nodes that ${name} requires`, () => {
      const [, factor] = /^n > (\d*)[fa]/.exec(requirement) ?? [];
      const tooFew = 2 * Number(factor === '' ? 1 : factor);
      expect(isRejected('f', experimentText(name, {}, tooFew))).to.equal(true);
      expect(configErrorLines(experimentText(name, {}, tooFew + 1))).to.deep.equal([]);
    });
  }

  it('is consistent with the rule catalog', () => {
    for (const { name, models } of CATALOGUE.rules) {
      const supporting = CATALOGUE.models.filter(({ rules, customRules }) =>
        name === CUSTOM_RULE_NAME ? customRules : rules.includes(name),
      );
      expect(models, name).to.have.members(supporting.map((model) => model.name));
    }
  });
});
