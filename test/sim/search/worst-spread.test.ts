/** A search finds the largest final spread of a protocol that's given as handlers, within the user's own model. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { formatRoundedDown } from '../../../pkg/core/rounding.ts';
import { type ExperimentInput, run, search } from '../../../pkg/lab/index.ts';
import { long, longIf, quickOrLong } from '../../support/effort.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { projectIn } from '../../support/processes/project.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const fixture = (name: string) => join(REPO_ROOT, 'test/fixtures/worst-spread', name);
const [inline, folder] = [inlineProtocols(), temporaryFolders()];
const BRIEF = { seed: 1, jobs: 1, runs: 1, shrink: false };

/** Each protocol's true worst spread comes from an independent adversary, or from an argument on paper. */
const ANSWERS: { name: string; wrong: string; worstIfWrong: number; worstIfCorrect?: number }[] =
  JSON.parse(readFileSync(fixture('answers.json'), 'utf8'));

/** Every round halves the spread at best, and the inputs are 68 apart. */
const midpoint = (rounds: number, more = {}) => ({
  experiment: 'protocol' as const,
  protocol: { file: fixture('midpoint.mjs'), epsilon: 1, f: 2, settings: { rounds } },
  nodes: { inputs: [12, 71, 3, 48, 30] },
  network: { delayMs: { min: 1, max: 20 } },
  faults: { crash: { probability: 0.03 } },
  ...more,
});

describe("a protocol's worst spread", () => {
  for (const { name, wrong, worstIfWrong, worstIfCorrect } of ANSWERS) {
    // Only this one needs the climb.
    const runs = name === 'witness' ? 1000 : 1;
    longIf(runs > 1)(`refutes ${name} with ${wrong}`, async () => {
      const [setting, value] = wrong.split('=');
      const set = { [setting!]: JSON.parse(value!) };
      const { failure, worstSpread } = await search(fixture(`${name}.yaml`), {
        ...BRIEF,
        runs,
        set,
      });
      expect(failure?.check).to.equal('epsilon-agreement');
      expect(worstSpread).to.be.closeTo(worstIfWrong, 1e-6 * worstIfWrong);
    });

    it(`doesn't refute the correct ${name}`, async () => {
      const options = { ...BRIEF, runs: quickOrLong(6, 1000) };
      const { verdict, gaps, worstSpread } = await search(fixture(`${name}.yaml`), options);
      expect(verdict, gaps.join()).to.equal('pass');
      expect(worstSpread).to.be.at.most((worstIfCorrect ?? Infinity) * (1 + 1e-6));
    });
  }

  it('climbs to an attack that no proof starts from', async () => {
    const code = `export default {
      state: () => ({ order: [] }),
      start: (node) => node.broadcast(0),
      message(node, _, from) {
        if (node.state.order.push(from) < 3) return;
        const wanted = { n1: 'n3', n2: 'n1' }[node.id];
        node.decide(node.state.order[1] === wanted ? node.input : 0);
      },
    };`;
    const experiment = inline(code, { protocol: { epsilon: 9 }, nodes: { inputs: [-1, 1, 0, 0] } });
    expect((await search(experiment, BRIEF)).worstSpread).to.be.below(2);
    expect((await search(experiment, { ...BRIEF, runs: 100 })).worstSpread).to.equal(2);
  });

  it('is reached in a large cluster', async () => {
    const nodes = { count: 31, inputs: { uniform: { min: 0, max: 1 } } };
    const set = { 'protocol.f': 15, 'protocol.epsilon': 0.1, faults: null };
    const { worstSpread, verdict } = await search(midpoint(3, { nodes }), { ...BRIEF, set });
    expect([verdict, worstSpread]).to.deep.equal(['fail', 1 / 8]);
  });

  it('is reached in Python', async () => {
    const set = {
      'protocol.file': null,
      'protocol.program': ['python3', join(REPO_ROOT, 'examples/protocol/start.py')],
      'protocol.settings.rounds': 3,
      'protocol.epsilon': 0.29,
    };
    const { worstSpread, verdict } = await search('examples/protocol/start.yaml', {
      ...BRIEF,
      set,
    });
    expect(verdict).to.equal('fail');
    expect(worstSpread).to.be.closeTo((2 / 3) ** 3, 1e-9);
  });

  it('shrinks to a case that enough rounds pass', async () => {
    const set = { 'protocol.settings.rounds': 7 };
    const { failure } = await search(fixture('mean.yaml'), { ...BRIEF, set, shrink: true });
    const shrunk = failure!.experiment as ExperimentInput;
    expect((await run(shrunk)).verdict).to.equal('fail');
    expect(Object(shrunk).network.delayMs).not.to.equal(0);
    const fixed = await run(shrunk, { set: { 'protocol.settings.rounds': 8 } });
    expect([fixed.verdict, Object(fixed).nodes.length]).to.deep.equal(['pass', 7]);
  });

  long("doesn't refute the examples", async () => {
    for (const name of ['start', 'averaging'])
      expect((await search(`examples/protocol/${name}.yaml`, { seed: 1 })).verdict).to.equal(
        'pass',
      );
  });

  for (const [value, limit, text] of [
    [0.00103759, 0.001, '0.00103'],
    [0.0010000004, 0.001, '0.0010000004'],
    [0.00099999, 0.001, '0.000999'],
    [0.24000000000000002, 1, '0.24'],
  ] as const)
    it(`is written as at least ${text}`, () =>
      expect(formatRoundedDown(value, limit)).to.equal(text));
});

const lockstep = (network: object, faults = {}) => ({
  experiment: 'protocol' as const,
  protocol: { file: fixture('lockstep.mjs'), epsilon: 1e-9, f: 2, settings: { rounds: 1 } },
  nodes: { inputs: [7, 1, 9, 4] },
  network,
  faults,
});

const crashing = (random: object) => ({
  ...lockstep({ delayMs: 1 }, { random }),
  protocol: { ...lockstep({}).protocol, settings: { rounds: 2 } },
});

describe('an attack', () => {
  const OPTIONS = { ...BRIEF, runs: 30 };

  for (const network of [
    { delayMs: { min: 0, max: 50 }, latencyMs: 0 },
    { delayMs: 48 },
    { delayMs: { regions: { near: [1, 40], far: [40, 1] }, jitter: 0.2 } },
  ])
    it(`adds no crash, and keeps to ${JSON.stringify(network)}`, async () => {
      expect((await search(lockstep(network), OPTIONS)).verdict).to.equal('pass');
    });

  for (const [random, verdict] of [
    [{ crashes: 2 }, 'fail'],
    [{ crashes: 1 }, 'pass'],
    [{ crashes: 2, fromMs: 60, forMs: 10 }, 'pass'],
  ] as const)
    it(`gives ${verdict} within random faults of ${JSON.stringify(random)}`, async () => {
      expect((await search(crashing(random), OPTIONS)).verdict).to.equal(verdict);
    });

  it('keeps lossy links if they make the spread larger', async () => {
    const { verdict } = await run(lockstep({ loss: 0.5 }, { worstCase: true }), { seed: 1 });
    expect(verdict).to.equal('fail');
  });

  for (const [style, sent, read] of [
    [
      'moves to another field',
      'r ? { type: "update", r, x } : { type: "init", r, input: x }',
      'm.x ?? m.input',
    ],
    ['moves to another kind', '{ kind: r ? "update" : "init", r, x }', 'm.x'],
    ['ends a growing list', '{ r, all: [...Array(r).fill(0.3), x] }', 'm.all.at(-1)'],
  ] as const)
    it(`lies about a value that ${style}`, async () => {
      const code = `const go = (node, { r, x } = node.state) => { node.broadcast(${sent}); node.after(50, 'round'); };
      export default {
        state: ({ input }) => ({ r: 0, x: input, got: {} }),
        start: (node) => go(node),
        message({ state }, m, from) { if (m.r === state.r) state.got[from] = ${read}; },
        timer(node, _, { state } = node) {
          const all = [state.x, ...node.peers.map((id) => state.got[id] ?? 0)].sort((a, b) => a - b);
          Object.assign(state, { r: state.r + 1, x: (all[1] + all[2]) / 2, got: {} });
          if (state.r === 4) node.decide(state.x); else go(node);
        },
      };`;
      const experiment = inline(code, {
        protocol: { f: 1, epsilon: 0.06 },
        nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } },
        network: { delayMs: { min: 1, max: 20 } },
        faults: { liars: { nodes: 1 } },
      });
      expect((await search(experiment, BRIEF)).worstSpread).to.equal(1 / 16);
    });

  it('uses the longest delay', async () => {
    const found = await search(lockstep({ delayMs: { min: 0, max: 50.01 } }), BRIEF);
    expect(found.failure?.drawn).to.deep.equal(['faults.worstCase=true']);
  });

  it('fails the search if it breaks another check', async () => {
    const code = `export default {
      state: () => ({}),
      start: (node) => node.broadcast(0),
      message(node) {
        if (node.state.at === node.now) throw new Error('two at once');
        if (node.state.at === undefined) node.decide(node.input);
        node.state.at = node.now;
      },
    };`;
    const fields = {
      protocol: { epsilon: 1 },
      nodes: { inputs: [0, 0, 0, 0] },
      master: { holdMs: 50 },
    };
    const experiment = inline(code, { ...fields, network: { delayMs: { min: 1, max: 20 } } });
    expect((await search(experiment, BRIEF)).failure?.check).to.equal('no-errors');
  });
});

const project = (more = {}) => projectIn(folder(), midpoint(6, more));

describe('a failing worst case', () => {
  it('is saved, and its steps say who heard whom last', async () => {
    const { command } = project();
    const { stdout } = await command('sim', 'a.yaml', '--runs', '1', '--jobs', '1', '--out', 'out');
    expect(stdout)
      .to.include('at least 1.06 (epsilon is 1)')
      .and.include('n3 hears n2 and n4 last');
    expect((await command('run', 'out/worst.yaml', '--out', 'again')).stdout).to.include(
      'differ by 1.0625',
    );
  });

  it('fails the first shard, and the merge', async () => {
    const { command, read } = project();
    const sim = (...args: string[]) =>
      command('sim', 'a.yaml', '--runs', '2', '--jobs', '1', ...args);
    for (const part of ['1', '2']) await sim('--shard', `${part}/2`, '--out', part);
    await sim('--merge', '1', '2', '--out', 'all');
    const verdicts = ['1', 'all'].map((name) => JSON.parse(read(`${name}/search.json`)).verdict);
    expect(verdicts).to.deep.equal(['fail', 'fail']);
    expect(read('all/shrunk.yaml')).to.include('regions');
  });

  it("fails a survey's first row, which saves it", async () => {
    const { command, read } = project();
    await command('sim', 'a.yaml', '--runs', '2', '--jobs', '1', '--survey', '--out', 'out');
    expect(JSON.parse(read('out/survey.json')).rows[0]).to.include({ verdict: 'fail', seed: 1 });
    expect(read('out/seed-1-as-written.yaml')).to.include('regions');
  });

  it('shows in a sweep, whose figure marks epsilon', async () => {
    const { command, read } = project({
      protocol: { ...midpoint(1).protocol, f: 1, epsilon: 3 },
      nodes: { inputs: [0, 8, 8] },
      faults: { crash: { probability: 0.03 }, worstCase: true },
      sweep: { 'protocol.settings.rounds': [1, 2], repeat: 1 },
    });
    await command('run', 'a.yaml', '--jobs', '1', '--out', 'out');
    const { cells, gaps } = JSON.parse(read('out/sweep.json'));
    expect([cells[0].finalSpread.mean, cells[1].finalSpread.mean]).to.deep.equal([4, 2]);
    expect(gaps ?? []).to.deep.equal([]);
    await command('report', 'out', '--to', 'svg', '--y', 'finalSpread', '--out', 'a.svg');
    expect(read('a.svg')).to.include('>epsilon<');
  });
});

const failingIf = (bug: string) => `export default {
  state: () => ({ heard: 0 }),
  start(node) { node.broadcast(0); node.after(50, 'end'); },
  message: (node) => void node.state.heard++,
  timer(node) { if (${bug}) throw new Error('bug'); node.decide(1); },
};`;

describe('random crashes', () => {
  const fields = { protocol: { f: 1 }, nodes: { count: 4 }, faults: { crash: { probability: 1 } } };
  const found = (bug: string) => search(inline(failingIf(bug), fields), { ...BRIEF, runs: 40 });

  it("don't hide a bug in every seed", async () => {
    const { failure } = await found("node.id === 'n4' && node.state.heard === 3");
    expect(failure?.drawn).to.deep.equal(['faults.crash.probability=0']);
  });

  it('still show the bugs that need them', async () => {
    expect((await found('node.state.heard < 3')).verdict).to.equal('fail');
  });
});
