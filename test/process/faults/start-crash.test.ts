/** A node that crashes before its first action is neither blamed for what it was about to do, nor an excuse for others. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { protocolExperiments, UNTIL_DECIDED } from '../../support/experiments/protocol-files.ts';
import { longIf } from '../../support/effort.ts';

/** Each node takes a share and announces it. The bug is that n7 takes too much. */
const PROGRAMS = {
  javascript: `
    const total = (nodes) => nodes.reduce((sum, { state }) => sum + state.share, 0);
    export default {
      start(node) { node.state.share = node.id === 'n7' ? 100 : 1; node.emit('took', null); node.decide(1); },
      checks: {
        guarded: ({ nodes }) => nodes.every(({ state, decided }) => state === null || state.share > 0 === decided),
        unguarded: ({ nodes }) => nodes.every(({ state, decided }) => state.share > 0 === decided),
        events: ({ nodes, facts }) => facts.length === nodes.filter(({ state }) => state.share > 0).length,
        'bug in the total': ({ nodes }) => (total(nodes) > 7 ? 'too much' : true),
        'bug after a crash': ({ nodes, living }) => !nodes.some(({ dead }) => dead) || total(living) <= 7,
      },
      invariants: {
        always: ({ nodes }) => nodes.every(({ state, decided }) => state.share > 0 === decided),
        'bug at any time': ({ nodes }) => (total(nodes) > 7 ? 'too much' : true),
      },
    };`,
  python: `
class Taker(Node):
    def start(self, saved=None):
        self.share = 100 if self.id == "n7" else 1
        self.decide(1)

run(Taker, checks={
    "guarded": lambda run: all(n["state"] is None or (n["state"]["share"] > 0) == n["decided"] for n in run["nodes"]),
    "unguarded": lambda run: all((n["state"]["share"] > 0) == n["decided"] for n in run["nodes"]),
    "bug in the total": lambda run: sum(n["state"]["share"] for n in run["nodes"]) <= 7,
})`,
};

const crashing = (count: number, atMs = 0) => ({
  nodes: { count: 7 },
  'protocol.f': count,
  'protocol.forMs': 200,
  'faults.schedule': Array.from({ length: count }, (_, i) => ({
    fault: 'crash',
    nodes: [`n${i + 1}`],
    atMs,
    after: 'start',
  })),
});

describe("a crash before a node's first action", () => {
  const experiments = protocolExperiments();

  for (const language of ['javascript', 'python'] as const)
    for (const [engine, count] of [
      ['sim', 1],
      ['sim', 5],
      ['tcp', 1],
    ] as const)
      longIf(engine === 'tcp' && language === 'python')(
        `leaves only the real bugs if it hits ${count} of 7 nodes (${language}, ${engine})`,
        async () => {
          const experiment = experiments[language](PROGRAMS[language]);
          const set = { ...crashing(count), ...UNTIL_DECIDED };
          const { checks } = await run(experiment as never, { engine, set });
          expect(checks.map(({ name }) => name)).to.include('bug in the total');
          for (const { name, verdict, detail } of checks)
            expect(verdict, `${name}: ${detail}`).to.equal(
              name.startsWith('bug') ? 'fail' : 'pass',
            );
        },
      );

  /** Runs three nodes that should neither create nor lose coins, and crashes n1 at its start. */
  async function verdictOnCoins(handlers: string, earlier: readonly object[] = []) {
    const code = `export default {
      state: () => ({ coins: 100 }),
      message(node, coins) { node.state.coins += coins; },
      ${handlers},
      checks: {
        coins({ nodes }) {
          const total = nodes.reduce((sum, { state }) => sum + state.coins, 0);
          return total <= 300 && total >= 100 * nodes.length;
        },
      },
    };`;
    const crash = { fault: 'crash', nodes: ['n1'], atMs: 30 * earlier.length, after: 'start' };
    const set = { ...crashing(1), nodes: { count: 3 }, 'faults.schedule': [...earlier, crash] };
    const { checks } = await run(experiments.javascript(code) as never, { engine: 'sim', set });
    return checks.find(({ name }) => name === 'coins')?.verdict;
  }

  it('excuses the assignments that led up to the action', async () => {
    const gives = `start(node) { if (node.id === 'n1') { node.state.coins -= 10; node.send('n2', 10); } }`;
    expect(await verdictOnCoins(gives)).to.equal('pass');
  });

  it('excuses nothing if the node had changed nothing', async () => {
    const mints = `start(node) { node.broadcast(0); }, down(node) { node.state.coins += 10; }`;
    expect(await verdictOnCoins(mints)).to.equal('fail');
  });

  it('excuses nothing if the node had saved before a restart', async () => {
    const mints = `start(node, saved) { node.state.life = (saved ?? 0) + 1; node.save(node.state.life); },
      down(node) { node.state.coins += 10; }`;
    const restart = { fault: 'restart', nodes: ['n1'], atMs: 20, forMs: 20 };
    expect(await verdictOnCoins(mints, [restart])).to.equal('fail');
  });

  for (const [what, start, check] of [
    ['an event', "node.emit('up', null); node.broadcast(0)", 'facts.length'],
    ['a decision', 'node.decide(1)', 'nodes.filter(({ decided }) => decided).length'],
  ])
    it(`excuses ${what} that it cut off, even if the state hadn't changed`, async () => {
      const code = `export default {
        state: () => ({ isUp: true }),
        start(node) { ${start}; },
        message() {},
        checks: { all: ({ nodes, facts }) => nodes.filter(({ state }) => state.isUp).length === ${check} },
      };`;
      const set = crashing(1);
      const result = await run(experiments.javascript(code) as never, { engine: 'sim', set });
      expect(result.verdict, result.summary).to.equal('pass');
    });

  it('asks for atMs: 0 if the node had already started', async () => {
    const experiment = experiments.javascript('export default { start() {} };');
    const { checks } = await run(experiment as never, { set: crashing(1, 5) });
    expect(checks.find(({ name }) => name === 'faults')?.detail).to.include('atMs=0');
  });
});
