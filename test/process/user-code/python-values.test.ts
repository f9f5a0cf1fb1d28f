/** A Python check sees a value that equals the node's, or it's inconclusive. */
import { spawnSync } from 'node:child_process';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { UNTIL_SETTLED } from '../../support/experiments/protocol-files.ts';
import { longIf } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const script = (value: string, holds: string) => `
import json, threading
from collections import defaultdict, deque, namedtuple
from dataclasses import dataclass
from enum import Enum
from murmuration import Node, run
Role = Enum("Role", "FOLLOWER LEADER")
class Box:
    def __init__(self): self.size = 1
NOOP, Entry = Box(), namedtuple("LogEntry", "term")
NOOP.inner, FIRST = Box(), Entry(0)
@dataclass
class Lease:
    until: int
class Vertex:
    __slots__ = ("edges",)
    def __init__(self, depth): self.edges = [Vertex(depth - 1)] * 4 if depth else []
    def __repr__(self): return "vertex"
class Bottom:
    def __repr__(self): return "none"
def local():
    return Enum("Local", "A")
class Mine(Node):
    Phase, BOTTOM = Enum("Step", "ONE"), object()
    def start(self, saved=None): self.send(self.id, {0: "hello"})
    def message(self, message, sender):
        assert (message, sender) == ({0: "hello"}, self.id)
        self.x = ${value}
def check(run):
    x = run["living"][0]["state"]["x"]
    return [] if ${holds} else ["violated"]
run(Mine, checks={"mine": check})`;

const withBody = (value: string, body: string) =>
  script(value, 'True').replace(/return \[\] if.*/, body);

const withArray = (limit: number) =>
  `import numpy as np${withBody('np.array([[1, 2], [3, 4]]).T', `return x[0].sum() < ${limit}`)}`;

describe('a Python check', () => {
  const folder = temporaryFolders();

  function experimentOf(source: string, inputs = [1]) {
    const place = folder();
    copyFileSync(
      join(REPO_ROOT, 'examples/protocol/murmuration.py'),
      join(place, 'murmuration.py'),
    );
    writeFileSync(join(place, 'mine.py'), source);
    const protocol = {
      program: ['python3', join(place, 'mine.py')],
      forMs: 1500,
      f: inputs.length - 1,
      twice: false,
    };
    return { experiment: 'protocol', engine: 'sim', seed: 1, protocol, nodes: { inputs } } as const;
  }

  for (const engine of ['sim', 'tcp'] as const) {
    it(`sees generated states, decisions, and events as live and crashed nodes had them (${engine})`, async () => {
      const source = readFileSync(join(REPO_ROOT, 'test/fixtures/searches/values.py'), 'utf8');
      const faults = {
        plan: [{ node: 'n1', afterSends: 1 }],
        schedule: [{ fault: 'crash', nodes: ['n2'], atMs: 1200 }],
      } as const;
      const { checks } = await run(
        { ...experimentOf(source, [1, 2, 3]), engine, faults },
        { set: UNTIL_SETTLED },
      );
      expect(
        checks.find(({ name }) => name === 'equal'),
        JSON.stringify(checks),
      ).to.include({ verdict: 'pass' });
    });
  }

  for (const [value, holds, verdict] of [
    ['Role.LEADER', 'x is not Role.LEADER', 'fail'],
    ['{0: 1}', 'x.get(0) is None', 'fail'],
    ['deque()', 'len(x) == 0', 'pass'],
    ['2**70 + 1', 'x % 2 == 1', 'pass'],
    ['[threading.Lock(), 1]', 'x[1] == 1', 'pass'],
    ['threading.Lock()', 'x != 1', 'unknown'],
    [
      '[NOOP, self.BOTTOM, self.Phase.ONE]',
      'x[0] is NOOP and x[1] is Mine.BOTTOM and x[2] is Mine.Phase.ONE',
      'pass',
    ],
    ['local().A', 'x is not Role.LEADER', 'unknown'],
    ['Entry(1)', 'type(x) is Entry and x.term == 1', 'pass'],
    ['defaultdict(lambda: [sender])', 'x[7] == ["n1"]', 'pass'],
    ['[{Box(), Box()}] * 2', 'len(x[0]) == 2 and x[0] is x[1]', 'pass'],
    ['NOOP', 'x is NOOP and x in {NOOP}', 'pass'],
    ['setattr(NOOP.inner, "size", 2) or NOOP', 'x.inner.size == 2', 'pass'],
    ['eval("(" * 60 + "1" + ",)" * 60)', 'repr(x).count("(") == 60', 'pass'],
    ['FIRST', 'x is FIRST', 'pass'],
    ['[Box(), Box()]', 'x[0] == x[1]', 'pass'],
    ['{2, 1}', 'x == {1, 2} and x != [1, 2]', 'pass'],
    ['{0: 1}', '"0" not in x', 'pass'],
  ] as const) {
    it(`gives ${verdict} for ${holds} if x is ${value}`, async () => {
      const finding = (await run(experimentOf(script(value, holds)))).checks.at(-1)!;
      expect(finding, finding.detail).to.include({ name: 'mine', verdict });
      if (verdict === 'unknown') expect(finding.detail).to.include("state['x']");
    });
  }

  it("doesn't keep the log handlers of earlier runs", async () => {
    const setup =
      'import logging\nlog = logging.getLogger("mine")\nlog.addHandler(logging.NullHandler())';
    const experiment = experimentOf(setup + script('len(log.handlers)', 'x == 1'));
    expect((await search(experiment, { runs: 5, jobs: 1 })).verdict).to.equal('pass');
  });

  for (const [body, verdict, detail] of [
    ['assert x == 1', 'pass', /no violations/],
    ['assert x == 2, "too small"', 'fail', /too small \(mine\.py:\d+\)/i],
    ['assert run["typo"]', 'unknown', /KeyError/],
    ['yield from []', 'pass', /no violations/],
    ['yield "too small"', 'fail', /too small/i],
  ] as const) {
    it(`gives ${verdict} for ${body}`, async () => {
      const finding = (await run(experimentOf(withBody('1', body)))).checks.at(-1)!;
      expect(finding).to.include({ verdict }).and.have.property('detail').that.matches(detail);
    });
  }

  async function recorded(source: string) {
    return (await run(experimentOf(source))).nodes[0]?.state;
  }

  it('comes with a state that JavaScript sees as data', async () => {
    const state = await recorded(
      script('[Lease(5), deque([Entry(1)]), Vertex(0), Bottom(), Role.LEADER]', 'True'),
    );
    expect(state).to.deep.equal({ x: [{ until: 5 }, [[1]], { edges: [] }, 'none', 'Role.LEADER'] });
  });

  it('shows JavaScript the same data whether or not objects are shared', async () => {
    const shared = await recorded(script('Lease([Lease(Lease(1))] * 2)', 'True'));
    expect(shared).to.deep.equal(
      await recorded(script('Lease([Lease(Lease(1)), Lease(Lease(1))])', 'True')),
    );
  });

  for (const [depth, check, expected] of [
    [3, 'JSON.stringify(nodes[0].state)', 'pass'],
    [60, `nodes[0].state.x${'.edges[3]'.repeat(59)}.edges`, 'pass'],
    [260, `nodes[0].state.x${'.edges[3]'.repeat(259)}.edges`, 'unknown'],
    [260, 'nodes', 'pass'],
  ] as const)
    it(`gives ${expected} if a JavaScript check reads ${check.length > 40 ? 'the end' : check} of a state ${depth} deep`, async () => {
      const checks = join(folder(), 'checks.mjs');
      writeFileSync(
        checks,
        `export default { checks: { any: ({ nodes }) => ${check}.length > 0 } };`,
      );
      const experiment = experimentOf(script(`Vertex(${depth})`, 'True'));
      const result = await run({ ...experiment, protocol: { ...experiment.protocol, checks } });
      expect(result.checks.find(({ name }) => name === 'any')?.verdict).to.equal(expected);
    });

  it('records no memory addresses', async () => {
    expect(JSON.stringify(await recorded(script('Lease(lambda: 0)', 'True'))))
      .to.include('lambda')
      .and.not.to.include('0x');
  });

  for (const engine of ['sim', 'tcp'] as const)
    longIf(engine === 'tcp')(
      `sees the latest version of a large state, on live and crashed nodes (${engine})`,
      async () => {
        const source = `from murmuration import Node, run
class Counter(Node):
    def start(self, saved):
        self.data, self.count = list(range(10_000)), 0
        self.after(1, "tick")
    def timer(self, name):
        self.count += 1
        self.send(self.peers[0], 0)
        if self.count < 5: self.after(1, "tick")
run(Counter, {"counts": lambda run: [it["state"]["count"] for it in run["nodes"]] == [3, 5, 5]})`;
        const faults = {
          plan: [{ node: 'n1', afterSends: 3 }],
          schedule: [{ fault: 'crash', nodes: ['n2'], atMs: 1200 }],
        } as const;
        const { checks } = await run(
          { ...experimentOf(source, [1, 2, 3]), engine, faults },
          { set: UNTIL_SETTLED },
        );
        expect(checks.find(({ name }) => name === 'counts')).to.include({ verdict: 'pass' });
      },
    );

  it('handles a graph with a trillion paths', async () => {
    expect(
      (await run(experimentOf(script('Vertex(20)', 'len(x.edges[3].edges) == 4')))).verdict,
    ).to.equal('pass');
  });

  it('reads NumPy arrays, if NumPy is installed', async function () {
    if (spawnSync('python3', ['-c', 'import numpy']).status !== 0) this.skip();

    expect(await recorded(withArray(5))).to.deep.equal({
      x: [
        [1, 3],
        [2, 4],
      ],
    });
    for (const [limit, verdict] of [
      [5, 'pass'],
      [4, 'fail'],
    ] as const)
      expect((await run(experimentOf(withArray(limit)))).verdict).to.equal(verdict);
  });

  it("doesn't pass a protocol whose handler is async", async () => {
    const { checks } = await run(
      experimentOf(script('1', 'True').replace('def message', 'async def message')),
    );
    expect(checks.find(({ verdict }) => verdict === 'fail')?.detail).to.include(
      "message() can't be async",
    );
  });
});
