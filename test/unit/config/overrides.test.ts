import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Overrides } from '../../../pkg/config/overrides.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import {
  agreementConfig,
  configErrorLines,
  expectConfigRejected,
  SMALL,
  type Issue,
} from '../../support/experiments/config.ts';
import { didYouMean } from '../../support/texts.ts';

const load = (overrides: Overrides, text = SMALL): AgreementConfig =>
  agreementConfig({ file: 'x.yaml', text, overrides });

describe('command-line overrides', () => {
  it('apply whether or not the file contains the setting', () => {
    const config = load({
      sets: [
        'agreement.f=0',
        'network.delayMs={min: 1, max: 2}',
        'nodes.inputs[1]=7',
        'trace.level = full',
      ],
      seed: 5,
      engine: 'sim',
    });
    expect(config).to.deep.include({ seed: 5, engine: 'sim', trace: { level: 'full' } });
    expect(config.agreement.f).to.equal(0);
    expect(config.network.delayMs).to.deep.equal({ min: 1, max: 2 });
    expect(config.nodes).to.deep.include({ inputs: [1, 7, 3] });
  });

  it('are parsed as YAML, and may contain "=" in the value', () => {
    expect(load({ sets: ['name="a"'] }).name).to.equal('a');
    expect(load({ sets: ['name=a=b'] }).name).to.equal('a=b');
  });

  it("cause no additional errors when the experiment file isn't a YAML mapping", () => {
    expectConfigRejected('42\n', [['']], { sets: ['seed=1'], seed: 3 });
  });

  it('take precedence over the file and over earlier overrides', () => {
    expect(load({ sets: ['seed=1', 'seed=2'] }, `${SMALL}seed: 9\n`).seed).to.equal(2);
    expect(load({ sets: ['seed=1'], seed: 3 }).seed).to.equal(3);
    expectConfigRejected(SMALL, [['--set seed=-2: seed = -2', 0]], { sets: ['seed=1', 'seed=-2'] });
  });

  it('can replace an invalid value in the file', () => {
    expect(
      configErrorLines(SMALL.replace('f: 1', 'f: five'), { sets: ['agreement.f=1'] }),
    ).to.deep.equal([]);
  });

  const WRONG: readonly { overrides: Overrides; want: Issue }[] = [
    {
      overrides: { sets: ['agreement.f=9'] },
      want: ['--set agreement.f=9: agreement.f = 9', 3],
    },
    {
      overrides: { sets: ['agreement.modle=async-crash'] },
      want: [
        '--set agreement.modle=async-crash: agreement.modle = "async-crash"',
        didYouMean('model'),
      ],
    },
    {
      overrides: { sets: ['network={loss: 2}'] },
      want: ['--set network={loss: 2}: network.loss = 2', 0, 1],
    },
    {
      overrides: { sets: ['agreement.f.x=1'] },
      want: ['--set agreement.f.x=1: agreement.f.x', 'agreement.f', 1],
    },
    {
      overrides: { sets: ['nodes.inputs[3]=1'] },
      want: ['--set nodes.inputs[3]=1: nodes.inputs[3]', 'nodes.inputs', 3],
    },
    {
      overrides: { sets: ['nodes.inputs.first=1'] },
      want: ['--set nodes.inputs.first=1: nodes.inputs.first', 'nodes.inputs', 3],
    },
    {
      overrides: { sets: ['agreement.f'] },
      want: ['--set agreement.f'],
    },
    {
      overrides: { sets: ['agreement..f=1'] },
      want: ['--set agreement..f=1'],
    },
    {
      overrides: { sets: ['network.delayMs={min: 1'] },
      want: ['--set network.delayMs={min: 1', 'YAML'],
    },
    {
      overrides: { seed: -1 },
      want: ['--seed -1: seed = -1', 0],
    },
    {
      overrides: { seed: Number.NaN },
      want: ['--seed NaN: seed = NaN', 0],
    },
    {
      overrides: { engine: 'udp' },
      want: ['--engine udp: engine = "udp"', 'tcp', 'sim'],
    },
  ];
  for (const { overrides, want } of WRONG) {
    it(`are named as the source of the error when invalid: ${want[0].slice(0, 40)}`, () => {
      expectConfigRejected(SMALL, [want], overrides);
    });
  }

  it("have their errors listed after the file's errors", () => {
    const text = `${SMALL}  epsilon: 0\n`;
    const want: readonly Issue[] = [
      ['7: agreement.epsilon = 0', 'positive'],
      ['--set trace.level=some: trace.level = "some"', 'off', 'facts', 'full'],
      ['--set nonsense'],
    ];
    expectConfigRejected(text, want, { sets: ['trace.level=some', 'nonsense'] });
  });
});
