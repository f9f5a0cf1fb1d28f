/** A state whose objects refer to each other takes space in proportion to them, and user code still sees all of it. */
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { long, longIf } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { expectMentions } from '../../support/facts.ts';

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

/** A Python node that does all of its work in `start`. */
const starting = (body: string, checks = '') => `from murmuration import Node, run
class Block:
    def __init__(self, parent=None): self.parent, self.children = parent, []
GENESIS = Block()
def chain(length, pad=0):
    tip = None
    for height in range(length): tip = {"height": height, "hash": "x" * pad, "parent": tip}
    return tip
def dag(size):
    blocks = []
    for _ in range(size): blocks.append({"parents": blocks[-2:]})
    return blocks
class Once(Node):
    def start(self, saved=None):
        ${body}
run(Once, {${checks}})`;

const saving = (call: string) => `export default {
    start(node) {
      const blocks = [];
      for (let i = 0; i < 60; i++) blocks.push({ parents: blocks.slice(-2) });
      node.${call};
    },
  };`;

const pythonCheck = (name: string, test: string) =>
  `"${name}": lambda run: [it["id"] for it in run["nodes"] for s in [it["state"]] if not (${test})]`;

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
      longIf(engine === 'tcp' && name.startsWith('Python'))(
        `stays small, and is whole for checks and until: ${name} (${engine}) @slow`,
        async () => {
          const result = await run(experimentOf(source), {
            engine,
            during: async ({ until }) => {
              await until('state', ({ n1 }) => depthOf(Object(n1).top) === ROUNDS);
            },
          });
          expect(result.checks.filter(({ verdict }) => verdict !== 'pass')).to.deep.equal([]);
          expect(JSON.stringify(result).length).to.be.below(300_000);
        },
      );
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
      longIf(engine === 'tcp')(
        `follows parent and child pointers in a long ${language} chain (${add}, ${engine}) @slow`,
        async () => {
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
        },
      );
    }
  }

  const verdictsOf = async (experiment: ReturnType<typeof experimentOf>, checks?: string) => {
    if (checks !== undefined)
      writeFileSync(experiment.protocol.checks, `export default { checks: { ${checks} } };`);
    const result = await run(experiment, { engine: 'sim' });
    return Object.fromEntries(result.checks.map(({ name, verdict }) => [name, verdict]));
  };

  const LENGTH = 'function length(block) { return block ? 1 + length(block.parent) : 0; }';

  it("follows a Python reference into a field that isn't watched @slow", async () => {
    const verdicts = await verdictsOf(experimentOf(python('dict'), { watch: ['top'] }));
    expect(verdicts).to.include({ deep: 'pass' });
  });

  for (const [what, body, value, length] of [
    ['decision', 'tip = chain(150); self.decide([tip, tip])', 'decision[1]', 150],
    ['large state', 'self.tip = chain(400, 128); self.decide(1)', 'state.tip', 400],
    ['state with a set', 'self.tip, self.s = chain(400), {(1,)}; self.decide(1)', 'state.tip', 400],
  ] as const)
    it(`gives a JavaScript check the whole chain in a Python ${what} @slow`, async () => {
      const check = `whole: ({ nodes }) => (${LENGTH})(nodes[0].${value}) === ${length}`;
      expect(await verdictsOf(experimentOf(starting(body)), check)).to.include({ whole: 'pass' });
    });

  it('records a Python DAG that appears in one step @slow', async () => {
    const experiment = experimentOf(starting('self.blocks = dag(200); self.decide(1)'));
    const check = `shared: ({ nodes: [{ state }] }) => state.blocks[199].parents[1] === state.blocks[198]`;
    expect(await verdictsOf(experiment, check)).to.include({ shared: 'pass' });
  });

  for (const root of ['Block()', 'GENESIS'])
    it(`keeps the cycles below ${root} for Python's own checks @slow`, async () => {
      const body = `self.root, self.loop, self.ring = ${root}, Block(), {}
        self.root.children.append(Block(self.root))
        self.loop.parent, self.ring["next"] = self.loop, [self.ring]
        self.decide(1)`;

      const checks = [
        pythonCheck('linked', 's["root"].children[0].parent is s["root"]'),
        pythonCheck('acyclic', 's["loop"].parent is not s["loop"]'),
        pythonCheck('ring', 's["ring"]["next"][0] is s["ring"]'),
      ];
      const verdicts = await verdictsOf(
        experimentOf(starting(body, checks.join())),
        'any: () => true',
      );
      expect(verdicts).to.include({ linked: 'pass', acyclic: 'fail', ring: 'pass' });
    });

  it("is inconclusive if a Python check compares a part that's too deep @slow", async () => {
    const body = `self.tip = last = Block()
        for _ in range(101): self.tip = Block(self.tip)
        last.parent = last
        self.decide(1)`;
    const check = `"end": lambda run: [] if eval("run['nodes'][0]['state']['tip']" + ".parent" * 100) is not run["nodes"][0]["state"]["tip"].parent else ["same"]`;
    const verdicts = await verdictsOf(experimentOf(starting(body, check)), 'any: () => true');
    expect(verdicts).to.include({ end: 'unknown' });
  });

  for (const [name, source] of [
    ['saves in JavaScript', saving('save(blocks)')],
    ['emits in JavaScript', saving('emit("commit", blocks.at(-1))')],
    ['saves in Python', starting('self.save(dag(60))')],
    ['decides in Python', starting('self.decide(dag(60))')],
  ] as const)
    longIf(name === 'decides in Python')(
      `names the cause if JSON can't hold what a node ${name} @slow`,
      async () => {
        const { checks } = await run(experimentOf(source), { engine: 'sim' });
        expectMentions(
          checks.find((each) => each.name === 'no-errors')?.detail ?? '',
          'shared',
          'IDs',
        );
      },
    );

  long('still saves and decides a Python matrix whose rows are one list @slow', async () => {
    const source = starting('rows = [[0] * 1500] * 1500; self.save(rows); self.decide(rows)');
    const verdicts = await verdictsOf(experimentOf(source), 'any: () => true');
    expect(verdicts).to.include({ 'no-errors': 'pass' });
  });

  it('still saves a large value that shares one small object @slow', async () => {
    const source =
      'export default { start(node) { node.save(Array(120_000).fill({})); node.decide(1); } };';
    expect(await verdictsOf(experimentOf(source), 'any: () => true')).to.include({
      'no-errors': 'pass',
    });
  });
});
