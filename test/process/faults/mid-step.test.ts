/** A crash or restart can wait for any action of a step, in both engines and in any language. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { NODE_ACTIVITIES } from '../../../pkg/faults/node-actions.ts';
import { run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { longIf } from '../../support/effort.ts';
import { protocolExperiments, UNTIL_SETTLED } from '../../support/experiments/protocol-files.ts';

/** n1 takes six actions, and counts them. Its peers count the messages that they get. */
const PROGRAMS = {
  javascript: `export default {
    state: () => ({ done: 0, got: 0 }),
    start(node) { if (node.id === 'n1') node.send('n3', 0); },
    request(node, request) {
      const actions = [
        () => node.send('n2', { kind: 'a' }), () => node.send('n2', { kind: 'a' }), () => node.save(1),
        () => node.answer(request, 1), () => node.decide(1), () => node.send('n2', { kind: 'b' }),
      ];
      for (const act of actions) { node.state.done += 1; act(); }
    },
    message(node) { node.state.got += 1; },
    checks: { any: () => true },
  };`,
  python: `
class Actor(Node):
    def start(self, saved=None):
        self.done, self.got = 0, 0
        if self.id == "n1":
            self.send("n3", 0)

    def request(self, id, name, args):
        for act in [
            lambda: self.send("n2", {"kind": "a"}), lambda: self.send("n2", {"kind": "a"}), lambda: self.save(1),
            lambda: self.answer(id, 1), lambda: self.decide(1), lambda: self.send("n2", {"kind": "b"}),
        ]:
            self.done += 1
            act()

    def message(self, message, sender):
        self.got += 1

run(Actor)`,
};

/** For each activity, how many times to wait for it, and how many of the six actions then happen. */
const STOPS: Record<(typeof NODE_ACTIVITIES)[number], readonly [number, number]> = {
  start: [1, 0],
  send: [2, 1],
  turn: [3, 6],
  save: [1, 3],
  answer: [1, 4],
  decide: [1, 5],
  action: [3, 2],
};

const QUICK_OVER_TCP = { javascript: ['start', 'send', 'save'], python: ['decide'] };

const REQUESTS = { 'protocol.requests': [{ atMs: 300, node: 'n1', name: 'go' }] };

async function nodesOf(experiment: ExperimentInput, engine: 'sim' | 'tcp', set = {}) {
  const result = await run<'protocol'>(experiment as never, {
    engine,
    set: { ...REQUESTS, ...UNTIL_SETTLED, ...set },
  });
  return result.nodes.map((node) => ({ ...node, state: node.state as Record<string, unknown> }));
}

describe('a fault that waits for an action', () => {
  const experiments = protocolExperiments();

  for (const [after, [times, done]] of Object.entries(STOPS))
    for (const language of ['javascript', 'python'] as const)
      for (const engine of ['sim', 'tcp'] as const)
        longIf(engine === 'tcp' && !QUICK_OVER_TCP[language].includes(after))(
          `crashes the node right after "${after}" (${language}, ${engine})`,
          async () => {
            const schedule = [{ fault: 'crash', nodes: ['n1'], atMs: 0, after, times }];
            const experiment = experiments[language](PROGRAMS[language], { faults: { schedule } });
            const [n1, n2, n3] = await nodesOf(experiment, engine);
            expect(n1).to.include({ fate: 'crashed', decision: done >= 5 ? 1 : null });
            expect(n1!.state['done']).to.equal(done);
            expect(n2!.state['got']).to.equal(Math.min(done, 2) + Number(done === 6));
            expect(n3!.state['got']).to.equal(Number(after !== 'start'));
          },
        );

  for (const engine of ['sim', 'tcp'] as const) {
    it(`restarts a node whose decision would have ended the run (${engine})`, async () => {
      const code = `export default {
        start(node, saved) {
          node.decide(saved ?? node.random());
          node.save(1);
        },
      };`;
      const schedule = [{ fault: 'restart', nodes: ['n1'], atMs: 0, after: 'decide', forMs: 10 }];
      const experiment = experiments.javascript(code, {
        nodes: { count: 1 },
        faults: { schedule },
      });
      const set = { 'protocol.forMs': null, 'protocol.f': 0 };
      const { checks } = await run(experiment, { engine, set });
      expect(checks.find(({ name }) => name === 'integrity')).to.include({ verdict: 'fail' });
    });

    longIf(engine === 'tcp')(`starts at latestMs if the node never acts (${engine})`, async () => {
      const schedule = [{ fault: 'crash', nodes: ['n2'], atMs: 0, after: 'save', latestMs: 50 }];
      const experiment = experiments.javascript(PROGRAMS.javascript, { faults: { schedule } });
      const fates = (await nodesOf(experiment, engine)).map(({ fate }) => fate);
      expect(fates).to.deep.equal(['correct', 'crashed', 'correct']);
    });

    longIf(engine === 'tcp')(`ignores actions before atMs (${engine})`, async () => {
      const schedule = [{ fault: 'crash', nodes: ['n1'], atMs: 400, after: 'send' }];
      const experiment = experiments.javascript(PROGRAMS.javascript, { faults: { schedule } });
      const requests = [{ atMs: 900, node: 'n1', name: 'go' }];
      const [n1] = await nodesOf(experiment, engine, { 'protocol.requests': requests });
      expect(n1!.state['done']).to.equal(1);
    });
  }
});
