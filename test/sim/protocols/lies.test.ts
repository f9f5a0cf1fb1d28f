/** A run tests Byzantine fault tolerance only if a Byzantine node actually forges a message. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { evaluateSearch, searchSeedRange } from '../../../pkg/lab/search/search.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { expectMentions } from '../../support/facts.ts';
import { protocolRunner, checkVerdictText } from '../../support/experiments/own-protocol.ts';
import { REPO_ROOT } from '../../support/repository.ts';

/** n1 broadcasts an order, and the other nodes obey any order they receive. */
const GENERALS = (order: string): string => `export default {
  start(node) {
    if (node.self === 'n1') { node.broadcast({ order: ${order} }); node.decide(); }
  },
  message: (node, { order }) => node.decide(order),
  checks: { same: ({ living }) => new Set(living.map(({ decision }) => JSON.stringify(decision))).size === 1 },
};`;

const lying = (strategy: string): object => ({ liars: { nodes: ['n1'], strategy } });

describe('Byzantine nodes in a custom protocol', () => {
  const simulate = protocolRunner();

  for (const [what, order] of Object.entries({
    strings: `'ATTACK'`,
    booleans: 'true',
    numbers: '1',
  })) {
    it(`can alter ${what} in messages, which breaks a protocol that trusts its peers`, async () => {
      const result = await simulate(GENERALS(order), {
        protocol: { f: 1 },
        nodes: { count: 4 },
        faults: lying('alter'),
      });
      expect(checkVerdictText(result, 'same')).to.match(/^fail/);
      const [fault] = result.faults;
      expect(fault).to.include({ kind: 'liar', node: 'n1' });
      expect(fault?.lies).to.be.above(0);
    });
  }

  it('make the run inconclusive if they forge nothing, and are named in the result', async () => {
    // The message doesn't depend on the input, so both copies of the equivocating node send the same thing.
    const result = await simulate(GENERALS(`'ATTACK'`), {
      protocol: { f: 1 },
      nodes: { count: 4 },
      faults: lying('equivocate'),
    });
    expect(result.verdict).to.equal('unknown');
    expect(checkVerdictText(result, 'lies')).to.match(/^unknown/);
    expectMentions(checkVerdictText(result, 'lies'), 'n1', 'equivocate', 'faults.liars.strategy');
    expect(result.faults[0]?.lies).to.equal(0);
    expect(checkVerdictText(result, 'crash-budget')).to.match(/^pass/);
  });

  it('only need to forge a message in one run for simulation testing to pass', async () => {
    const file = `${REPO_ROOT}/examples/protocol/ben-or.yaml`;
    const config = loadConfig({ file, overrides: { engine: 'sim' } });
    const options = {
      config,
      firstSeed: 1,
      runs: 6,
      swarm: false,
      fast: true,
      run: simRunner(true),
    };
    const all = await searchSeedRange(options);
    expect(all).to.deep.include({ tally: { pass: 5, fail: 0, unknown: 1 }, vacuous: 1 });
    expect(evaluateSearch(all, options).verdict).to.equal('pass');
    const one = { ...options, firstSeed: 4, runs: 1 };
    expect(evaluateSearch(await searchSeedRange(one), one).verdict).to.equal('unknown');
  });
});
