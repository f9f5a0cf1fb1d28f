/** A state whose objects refer to each other takes space in proportion to them, and user code still sees all of it. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const ROUNDS = 30;

/** Each round has three vertices, which refer to all three of the round before. */
const JAVASCRIPT = `export default {
  state: () => ({ 'a/b': [], top: null }),
  start: (node) => node.after(1, 'grow'),
  timer(node) {
    const rounds = node.state['a/b'];
    rounds.push([0, 1, 2].map((by) => ({ round: rounds.length, by, parents: [...(rounds.at(-1) ?? [])] })));
    node.state.top = rounds.at(-1)[2];
    if (rounds.length < ${ROUNDS}) node.after(1, 'grow');
    else node.decide(1);
  },
};`;

const python = (vertex: string, checks = '{}') => `from types import SimpleNamespace
from murmuration import Node, run
class Dag(Node):
    def start(self, saved=None):
        self.rounds, self.top = [], None
        self.after(1, "grow")
    def timer(self, timer):
        last = self.rounds[-1] if self.rounds else []
        self.rounds.append([${vertex}(round=len(self.rounds), by=by, parents=list(last)) for by in range(3)])
        self.top = self.rounds[-1][2]
        if len(self.rounds) < ${ROUNDS}: self.after(1, "grow")
        else: self.decide(1)
    def state(self):
        return {"a/b": self.rounds, "top": self.top}
def whole(run):
    vertex, depth = run["nodes"][0]["state"]["top"], 1
    while vertex["parents"]: vertex, depth = vertex["parents"][1], depth + 1
    return [] if depth == ${ROUNDS} else [str(depth)]
run(Dag, checks=${checks})`;

interface Vertex {
  readonly round: number;
  readonly parents: readonly Vertex[];
}

interface Block {
  readonly height: number;
  readonly parent: Block | null;
  readonly children: readonly Block[];
}

function depthOf(vertex: Vertex | null | undefined): number {
  return vertex ? 1 + depthOf(vertex.parents[1]) : 0;
}

function isWholeChain({ tip, blocks }: { tip: Block; blocks: Block[] }): boolean {
  let block = tip;
  for (; block.parent; block = block.parent)
    if (block.parent.children[0] !== block || block.parent.height !== block.height - 1)
      return false;
  return block.height === 0 && blocks.length === 300 && blocks.includes(block);
}

const CHECKS = `const depthOf = ${String(depthOf)};
export default {
  invariants: { deep: ({ nodes }) => nodes.every(({ state: { top } }) => depthOf(top) === (top?.round ?? -1) + 1) },
  checks: { deepest: ({ nodes }) => depthOf(nodes[0].state.top) === ${ROUNDS} },
};`;

describe('a state with a DAG', () => {
  const folder = temporaryFolders();

  function experimentOf(source: string, more: object = {}) {
    const here = folder();
    const isPython = source.startsWith('from');
    const file = join(here, isPython ? 'dag.py' : 'dag.mjs');
    copyFileSync(join(REPO_ROOT, 'examples/protocol/murmuration.py'), join(here, 'murmuration.py'));
    writeFileSync(file, source);
    writeFileSync(join(here, 'checks.mjs'), CHECKS);
    const code = isPython ? { program: ['python3', file] } : { file };
    const protocol = { ...code, checks: join(here, 'checks.mjs'), ...more };
    return { experiment: 'protocol', seed: 1, nodes: { count: 1 }, protocol } as const;
  }

  for (const engine of ['sim', 'tcp'] as const) {
    for (const [name, source] of [
      ['JavaScript objects', JAVASCRIPT],
      ['Python objects', python('SimpleNamespace')],
      ['Python dicts', python('dict', '{"whole": whole}')],
    ] as const) {
      it(`stays small, and is whole for checks and until: ${name} (${engine}) @slow`, async () => {
        const result = await run(experimentOf(source), {
          engine,
          during: async ({ until }) => {
            await until('state', ({ n1 }) => depthOf(Object(n1).top) === ROUNDS);
          },
        });
        expect(result.checks.filter(({ verdict }) => verdict !== 'pass')).to.deep.equal([]);
        expect(JSON.stringify(result).length).to.be.below(300_000);
      });
    }
  }

  const CHAIN = {
    JavaScript: (add: string) => `export default {
      state: () => ({ tip: null, blocks: [] }),
      start(node) {
        const { state } = node;
        for (let height = 0; height < 300; height++) {
          const block = { height, parent: state.tip, children: [] };
          state.tip?.children.push(block);
          state.blocks.${add}(state.tip = block);
        }
        node.decide(1);
      },
    };`,
    Python: (add: string) => `from types import SimpleNamespace
from murmuration import Node, run
class Chain(Node):
    def start(self, saved=None):
        self.tip, self.blocks = None, []
        for height in range(300):
            block = SimpleNamespace(height=height, parent=self.tip, children=[])
            if self.tip: self.tip.children.append(block)
            self.blocks.${add === 'push' ? 'append(' : 'insert(0, '}block)
            self.tip = block
        self.decide(1)
run(Chain)`,
  };

  for (const [language, sourceOf] of Object.entries(CHAIN)) {
    for (const [add, engine] of [
      ['push', 'sim'],
      ['unshift', 'sim'],
      ['unshift', 'tcp'],
    ] as const) {
      it(`follows parent and child pointers in a long ${language} chain (${add}, ${engine}) @slow`, async () => {
        const experiment = experimentOf(sourceOf(add), { forMs: 500 });
        writeFileSync(
          experiment.protocol.checks,
          `export default { checks: { whole: ({ nodes }) => (${String(isWholeChain)})(nodes[0].state) } };`,
        );
        const result = await run(experiment, {
          engine,
          during: async ({ until }) => {
            await until('state', ({ n1 }) => isWholeChain(Object(n1)));
          },
        });
        expect(
          result.checks.filter(({ verdict }) => verdict === 'pass').map(({ name }) => name),
        ).to.include('whole');
        expect(JSON.stringify(result).length).to.be.below(100_000);
      });
    }
  }

  it("is inconclusive if a Python reference leads to a field that isn't watched @slow", async () => {
    const { checks } = await run(experimentOf(python('dict'), { watch: ['top'] }), {
      engine: 'sim',
    });
    expect(checks.find(({ name }) => name === 'deep')).to.include({ verdict: 'unknown' });
  });
});
