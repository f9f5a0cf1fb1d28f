/**
 * When a node crashes partway through a handler, checks must see its state as of the crash, whether the handler updates
 * the state before or after it sends.
 */
import { expect } from 'chai';
import { verdictOfCheck } from '../../../pkg/checkers/check.ts';
import { explore, run } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

const SEND = "node.send('n2', 1); node.send('n3', 1);";
const ASSIGN = 'node.state.isDone = true;';

/** Builds a protocol in which n1 marks itself as done and notifies the other nodes, which then do the same. */
const protocolWith = (handler: string, group: string, property: string): string => `export default {
  state: () => ({ isDone: false }),
  start: (node) => node.id === 'n1' && node.after(10, 'go'),
  timer(node) { ${handler} },
  message(node) { node.state.isDone = true; },
  ${group}: {
    mine({ nodes, living }) {
      const [n1, n2] = ['n1', 'n2'].map((id) => nodes.find((node) => node.id === id)?.state?.isDone);
      return Boolean(${property});
    },
  },
};`;

const UNIFORM = '!n1 || living.every(({ state }) => state.isDone)';

const CASES = [
  [
    'passes a node that broadcasts a message before delivering it',
    SEND + ASSIGN,
    'checks',
    UNIFORM,
    'pass',
  ],
  [
    'fails a node that delivers a message before broadcasting it',
    ASSIGN + SEND,
    'checks',
    UNIFORM,
    'fail',
  ],
  [
    'passes a node that releases a lock before granting it to a peer',
    ASSIGN + SEND,
    'invariants',
    '!n2 || n1',
    'pass',
  ],
  [
    'passes a node that releases a lock just after granting it to a peer',
    SEND + ASSIGN,
    'invariants',
    '!n2 || n1',
    'pass',
  ],
  [
    'passes an end-of-run check if a node releases a lock just after granting it to a peer',
    SEND + ASSIGN,
    'checks',
    '!n2 || n1',
    'pass',
  ],
  [
    'fails a node that grants a lock to a peer but never releases it',
    `${SEND} node.state.other = 1;`,
    'invariants',
    '!n2 || n1',
    'fail',
  ],
] as const;

const PLANNED = { plan: [{ node: 'n1', afterSends: 1 }] };
const SCHEDULED = { schedule: [{ fault: 'crash', nodes: ['n1'], atMs: 5, after: 'send' }] };

describe('checking a run with a crash between two sends', () => {
  const protocolOf = inlineProtocols();

  for (const [title, handler, group, property, expected] of CASES) {
    const experimentWith = (faults: object) =>
      protocolOf(protocolWith(handler, group, property), {
        nodes: { count: 3 },
        protocol: { f: 1, forMs: 500 },
        faults,
      });
    it(`${title}, in every engine`, async () => {
      for (const [engine, faults] of [
        ['sim', PLANNED],
        ['sim', SCHEDULED],
        ['tcp', PLANNED],
      ] as const) {
        const { checks } = await run(experimentWith(faults), { engine });
        expect(verdictOfCheck(checks, 'mine'), engine).to.equal(expected);
      }
      expect(explore(experimentWith({})).verdict).to.equal(expected);
    });
  }
});
