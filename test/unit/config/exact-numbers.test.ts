import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { agreementConfig, expectConfigRejected } from '../../support/experiments/config.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { inputsOf } from '../../../pkg/kinds/agreement/schema.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

const agreement = (inputs: string, arithmetic: string): string =>
  `experiment: agreement
nodes: {count: 3, inputs: ${inputs}}
agreement: {f: 1, arithmetic: ${arithmetic}, epsilon: 1}
`;

const inputsIn = (text: string, sets: readonly string[] = []): unknown =>
  inputsOf(agreementConfig({ file: 'x.yaml', text, overrides: { sets } }));

const load = (text: string): ExperimentConfig => loadConfig({ file: 'x.yaml', text });

describe('numbers with more digits than a double holds', () => {
  const LONG = '[0.1, 12345678901234567891, 0.12345678901234567891]';

  it('keep all their digits with rational arithmetic', () => {
    const exact = [0.1, '12345678901234567891', '0.12345678901234567891'];
    expect(inputsIn(agreement(LONG, 'rational'))).to.deep.equal(exact);
    expect(inputsIn(agreement('[1, 2, 3]', 'rational'), [`nodes.inputs=${LONG}`])).to.deep.equal(
      exact,
    );
  });

  it('are rounded with float arithmetic, in durations, and in the bounds of random inputs', () => {
    const wide = agreement(LONG, 'float').replace('epsilon: 1', 'epsilon: 1.0e+5');
    expect(inputsIn(wide)).to.deep.equal([0.1, 12345678901234567000, 0.12345678901234568]);
    const text = agreement('{uniform: {min: 0, max: 0.12345678901234567891}}', 'rational');
    expect(inputsIn(text)).to.deep.equal({ uniform: { min: 0, max: 0.12345678901234568 } });
    const { network } = load(`${text}network: {delayMs: 1.00000000000000000001}\n`);
    expect(network.delayMs).to.equal(1);
  });

  it('are read exactly in signed, hexadecimal, decimal, and exponent notation', () => {
    const written = '[+12345678901234567891, 0xFFFFFFFFFFFFFFFFFF, .12345678901234567891]';
    const exact = ['12345678901234567891', '4722366482869645213695', '0.12345678901234567891'];
    expect(inputsIn(agreement(written, 'rational'))).to.deep.equal(exact);
    const beyond = '[1e400, -12345678901234567891., 1e-400]';
    expect(inputsIn(agreement(beyond, 'rational'))).to.deep.equal([
      '1e400',
      '-12345678901234567891',
      '1e-400',
    ]);
  });

  it('keep all their digits in every setting that accepts a fraction', () => {
    const long = '0.12345678901234567891';
    const listed = load(`experiment: agreement
nodes: [{input: ${long}}, {input: 1}, {input: 1}, {input: 1}]
agreement: {f: 1, model: async-delphi, rule: mean, arithmetic: rational, epsilon: ${long}, delphi: {rho0: ${long}, delta: 9}}
`);
    expect(listed.nodes).to.have.nested.property('[0].input', long);
    expect(listed).to.have.nested.property('agreement.epsilon', long);
    expect(listed).to.have.nested.property('agreement.delphi.rho0', long);
    const points = load(`experiment: vectors
nodes: {count: 3}
vectors: {f: 1, epsilon: ${long}, inputs: [[${long}, 0], [1, 0], [1, 1]]}
`);
    expect(points).to.have.nested.property('vectors.epsilon', long);
    expect(points).to.have.nested.property('vectors.inputs[0][0]', long);
  });

  it('are converted to strings, while values that fit in a double stay numbers', async () => {
    const doubles = fc.array(fc.double({ noNaN: true, noDefaultInfinity: true }), {
      minLength: 3,
      maxLength: 3,
    });
    await fc.assert(
      fc.property(doubles, (values) => {
        const text = agreement(`[${values.map(String).join(', ')}]`, 'rational');
        // String(-0) is "0", so we add 0 to normalize the expected value.
        expect(inputsIn(text)).to.deep.equal(values.map((value) => value + 0));
      }),
    );
  });
});

/**
 * As exact decimals, the inputs are 0.0008 apart, so one halving reaches epsilon. As doubles, they're slightly further
 * apart and need a second round.
 */
const largeInputs = (arithmetic: string): string => `experiment: agreement
nodes: {inputs: [1000000000.1, 1000000000.1, 1000000000.1, 1000000000.1008]}
agreement:
  {model: sync-byzantine, rule: midpoint, f: 1, epsilon: 0.000400001, maxRounds: 1, arithmetic: ${arithmetic},
  stop: rounds}
`;

describe('a limit of one round with large, nearly equal inputs', () => {
  it('is rejected with a configuration error when float rounding makes a second round necessary', () => {
    expectConfigRejected(largeInputs('float'), [['5: agreement.stop = "rounds"', 'maxRounds', 1]]);
  });

  it('is accepted with rational arithmetic, which needs only one round', () => {
    expect(planRun(load(largeInputs('rational')), 1).setup.plan).to.have.property('rounds', 1);
  });
});
