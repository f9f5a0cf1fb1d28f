/** Invariants see the state of a handler that a crash interrupted, because its messages were sent from that state. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

/** n1 commits, and then tells the others to commit. */
const commit = (invariant: string): string => `export default {
  state: () => ({ hasCommitted: false }),
  start: (node) => node.self === 'n1' && node.after(10, 'commit'),
  timer(node) { node.state.hasCommitted = true; node.broadcast('commit'); },
  message(node) { node.state.hasCommitted = true; },
  invariants: {
    order({ nodes }) {
      const [n1, n2] = ['n1', 'n2'].map((id) => nodes.find((node) => node.id === id)?.state.hasCommitted);
      return ${invariant};
    },
  },
};`;

const INVARIANTS = { pass: '!n2 || n1 === true', fail: '!(n1 && n2)' };
const CRASH = { plan: [{ node: 'n1', afterSends: 1 }] };
const RESTART = {
  schedule: [{ fault: 'restart', nodes: ['n1'], atMs: 5, after: 'send', forMs: 500 }],
};

describe('a crash between two sends', () => {
  const protocolOf = inlineProtocols();
  const experimentOf = (invariant: string, faults: object) =>
    protocolOf(commit(invariant), { nodes: { count: 3 }, protocol: { f: 1, forMs: 300 }, faults });

  for (const [expected, invariant] of Object.entries(INVARIANTS)) {
    for (const [name, engine, faults] of [
      ['a simulated crash', 'sim', CRASH],
      ['a simulated restart', 'sim', RESTART],
      ['a crash over TCP', 'tcp', CRASH],
    ] as const) {
      it(`lets "${invariant}" ${expected} after ${name}`, async () => {
        const { checks } = await run(experimentOf(invariant, faults), { engine });
        expect(checks.find((check) => check.name === 'order')?.verdict).to.equal(expected);
      });
    }

    it(`lets "${invariant}" ${expected} in the model checker`, () => {
      expect(explore(experimentOf(invariant, {})).verdict).to.equal(expected);
    });
  }
});
