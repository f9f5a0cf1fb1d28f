import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { ArithmeticName } from '../../../../pkg/algorithms/agreement/arithmetic.ts';
import type { Fact } from '../../../../pkg/core/process.ts';
import { agreementProgram } from '../../../../pkg/kinds/agreement/node-program.ts';
import { asLocalServices } from '../../../../pkg/runtime/public-types.ts';
import { SimCluster } from '../../../support/services/sim-cluster.ts';
import { planOf } from '../../../support/agreement/plans.ts';

/** Returns the round, value, and spread that `status.get` reports after a node observes these events. */
function told(arithmetic: ArithmeticName, ...facts: readonly Fact[]): unknown[] {
  const cluster = new SimCluster({ seed: 1 });
  const node = cluster.start({ ip: '127.0.0.1', port: 0 });
  const plan = planOf({ inputs: [0, 0.5, 1], arithmetic });
  const status = agreementProgram({ plan }).status();
  for (const [name, figure] of Object.entries(status.fields)) node.expose(name, figure);
  for (const fact of facts) status.observe(fact);
  const answers: unknown[] = [];
  for (const key of ['round', 'value', 'spread']) {
    asLocalServices(node.local).status.get(key, (error, value) => answers.push(error ?? value));
  }
  cluster.until(() => answers.length === 3);
  return answers;
}

describe("an agreement node's status", () => {
  it('reports null for the round, value, and spread before the first round has ended', () => {
    expect(told('float', { kind: 'decide', round: 3 })).to.deep.equal([null, null, null]);
  });

  it("reports the latest round, the node's value, and the spread of the values it received", () => {
    const heard = [
      ['n1', 0.25],
      ['n2', 1],
      ['n3', 0.5],
    ];
    const first = { kind: 'round', round: 0, value: 9, heard: [['n1', 9]] };
    const second = { kind: 'round', round: 1, value: 0.5, heard };
    expect(told('float', first, second)).to.deep.equal([1, 0.5, 0.75]);
  });

  it('parses fractions and ignores invalid values', () => {
    const heard = [
      ['n1', '1/2'],
      ['n2', '3/4'],
      ['n3', 'much'],
    ];
    const fact = { kind: 'round', round: 2, value: '5/8', heard };
    expect(told('rational', fact)).to.deep.equal([2, '5/8', 0.25]);
  });
});
