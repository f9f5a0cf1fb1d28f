/** Ordinary JavaScript and Python code behaves as it would outside Murmuration. */
import { expect } from 'chai';
import type { ExperimentInput } from '../../../pkg/config/experiment-input.ts';
import { run } from '../../../pkg/lab/index.ts';
import { userCodeTimeouts } from '../../../pkg/user-code/sandbox/timeouts.ts';
import { expectMentions } from '../../support/facts.ts';
import { protocolExperiments } from '../../support/experiments/protocol-files.ts';

const { experimentWith, python } = protocolExperiments();

describe('a JavaScript protocol', () => {
  it('keeps its class names, and can use a shebang, standard globals, and packages', async () => {
    const { nodes } = await run<'protocol'>(
      experimentWith({
        'node_modules/salted/index.js':
          'const salt = Math.random(); export default () => [typeof salt, process.env.NODE_ENV];',
        'p.mjs': `#!/usr/bin/env node
        import salted from 'salted';
        class Leader { static MS = 5; ms = Leader.MS; }
        export default { start(node) {
          console.assert(true); console.table([1]);
          node.decide([new Leader().constructor.name, new TextDecoder().decode(new TextEncoder().encode('é')), btoa('a'), ...salted()]);
        } };`,
      }) as ExperimentInput<'protocol'>,
    );
    expect(nodes[0]?.decision).to.deep.equal(['Leader', 'é', 'YQ==', 'number', 'development']);
  });
});

describe('a Python protocol', () => {
  it('starts each run with fresh class attributes and imported globals', async () => {
    const experiment = experimentWith({
      'lib.py': 'seen = []',
      'p.py':
        'import lib\nfrom murmuration import Node, run\nclass P(Node):\n  heard = []\n  def start(self, saved):\n    assert self.heard + lib.seen == []\n    self.heard.append(1); lib.seen.append(1)\ntry: run(P)\nfinally: lib.seen.append(2)',
    });
    for (const seed of [1, 2, 3])
      expect((await run(experiment, { seed })).verdict).to.equal('pass');
  });

  it('reports its state as of the crash when it crashes in the middle of a handler', async () => {
    const code =
      'class P(Node):\n  def start(self, saved):\n    self.x = 1; self.broadcast(0); self.x = 2\nrun(P)';
    const result = await run(python(code, { faults: { plan: [{ node: 'n1', afterSends: 1 }] } }));
    expect(result).to.nested.include({ 'nodes[0].state.x': 1, 'nodes[1].state.x': 2 });
  });

  it("reports the line of an infinite loop, and doesn't wait for the timeout again on a rerun", async () => {
    const experiment = python(
      'class P(Node):\n  def start(self, saved):\n    while self.input > 0: pass\nrun(P)',
    );
    const usual = { ...userCodeTimeouts };
    Object.assign(userCodeTimeouts, { answerMs: 2500, tracebackMs: Infinity, load: Infinity });
    try {
      expectMentions((await run(experiment)).summary ?? '', 'p.py:4');
      userCodeTimeouts.answerMs = Infinity;
      expectMentions((await run(experiment)).summary ?? '', 'p.py:4');
    } finally {
      Object.assign(userCodeTimeouts, usual);
    }
  });
});
