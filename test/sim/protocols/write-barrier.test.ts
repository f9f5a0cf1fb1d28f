/** The write barrier changes how fast states are recorded, but never what's recorded. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../pkg/core/random.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { run, search } from '../../../pkg/lab/index.ts';
import { resolveRun } from '../../../pkg/lab/resolve.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import { Realm } from '../../../pkg/user-code/sandbox/realm.ts';
import { quickOrLong } from '../../support/effort.ts';
import { configOf } from '../../support/experiments/from-fields.ts';
import { observeRun } from '../../support/interpreter/executions.ts';
import { Interpreter } from '../../support/interpreter/interpreter.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const CHAOS = join(REPO_ROOT, 'test/fixtures/states/chaos.mjs');
const SEEDS = quickOrLong(12, 200);

const chaos = (plain: boolean, fields = {}) =>
  configOf({
    experiment: 'protocol',
    engine: 'sim',
    protocol: { file: CHAOS, forMs: 600, f: 1, settings: { plain }, twice: false },
    nodes: { count: 2 },
    ...fields,
  });

/** Describes a graph of objects, including their classes and which of them are the same object. */
function graphOf(value: unknown, seen = new Map<unknown, number>()): string {
  if (typeof value !== 'object' || value === null)
    return Object.is(value, -0) ? '-0' : String(value);
  if (seen.has(value)) return `#${seen.get(value)}`;
  seen.set(value, seen.size);
  const { name } = value.constructor;
  if (name === 'Date') return `Date ${Number(value)}`;
  const isCollection = name === 'Map' || name === 'Set';
  const parts = isCollection ? (value as Set<unknown>).entries() : Object.entries(value);
  const texts = [...parts].map((pair) => pair.map((part) => graphOf(part, seen)).join(':'));
  return `${name}${Array.isArray(value) && !isCollection ? value.length : ''}(${texts.join()})`;
}

const statesOf = (nodes: readonly { state: unknown }[]) =>
  nodes.flatMap(({ state }) => (state === null ? [] : graphOf(state))).join('\n');

async function hasBarrier(config: ExperimentConfig) {
  const { plan } = (await resolveRun(config, 1)).setup;
  return Realm.of((plan as { code: string }).code).trackWrites() !== undefined;
}

describe('a protocol that changes its state at random', () => {
  it(`shows invariants the states of the reference interpreter in ${SEEDS} runs`, async () => {
    const source = `() => { ${readFileSync(CHAOS, 'utf8').replace('export default', 'return')} }`;
    for (let seed = 1; seed <= SEEDS; seed++) {
      const plain = seed % 2 === 0;
      const { seen, schedule } = await observeRun(chaos(plain), seed, undefined, (argument) =>
        statesOf((argument as { nodes: [] }).nodes),
      );
      const streams = new Map(
        ['n1', 'n2'].map((id) => [id, Random.fromSeed(seed).fork(`node:${id}`)]),
      );
      const interpreter = new Interpreter({
        source: `(${source})()`,
        inputs: { n1: 0, n2: 0 },
        membersOf: (id) => ({
          settings: { plain },
          random: () => streams.get(id)!.float(),
          pick: (items: string[]) => items[streams.get(id)!.integer(items.length)],
          get up() {
            return [id === 'n1' ? 'n2' : 'n1'];
          },
          send() {},
          save() {},
        }),
      });
      const world = interpreter.newWorld();
      const expected = schedule.map((action) => {
        interpreter.perform(world, action);
        return statesOf(Object.values(world.nodes));
      });
      const changes = expected.filter((text, i) => text !== expected[i - 1]);
      for (const [i, text] of changes.entries())
        expect(seen.moments[i], `seed ${seed}, change ${i}`).to.equal(text);
      expect(seen.moments.length).to.equal(changes.length).and.be.above(50);
    }
    expect(await hasBarrier(chaos(true))).to.equal(true);
  });

  it('records the same states, saves, and messages with and without the barrier', async () => {
    const faults = { random: { restarts: 3, forMs: 500, lastMs: 50 } };
    for (let seed = 1; seed <= SEEDS; seed++) {
      const config = chaos(seed % 2 === 0, { faults, trace: { level: 'full' } });
      const traceOf = async (canRepeat: boolean) => {
        const lines: string[] = [];
        await simEngine({ fast: true })(await resolveRun(config, seed), {
          canRepeat,
          observe: (event) => void lines.push(JSON.stringify(event)),
          signal: new AbortController().signal,
          log() {},
        });
        return lines;
      };
      expect(await traceOf(true), `seed ${seed}`).to.deep.equal(await traceOf(false));
    }
  });
});

const failedChecks = async (config: Parameters<typeof run>[0]) =>
  (await run(config, { seed: 1 })).checks.flatMap(({ verdict, name }) =>
    verdict === 'fail' ? name : [],
  );

describe('a write that breaks an invariant', () => {
  const newFolder = temporaryFolders();
  let count = 0;

  /** The second timer makes the write. If `isUndone`, the third one hides it. */
  function experiment(
    write: string,
    {
      isUndone = false,
      extra = '',
      ...fields
    }: { isUndone?: boolean; extra?: string; twice?: boolean; watch?: readonly string[] } = {},
  ) {
    const file = join(newFolder(), 'protocol.mjs');
    writeFileSync(
      file,
      `const O = Object, hidden = (list) => O['define' + 'Property'](list, 0, { value: 1 });
      export default {
        unique: ${count++},
        state: () => ({ list: [0], ticks: 0, ${extra} }),
        start: (node) => node.after(10, 'tick'),
        timer(node) {
          const { list } = node.state;
          node.log('tick');
          if (++node.state.ticks === 2) { ${write}; }
          if (node.state.ticks === 3 && ${isUndone}) list[0] = 0;
          if (node.state.ticks < 4) node.after(10, 'tick');
        },
        invariants: { zero: ({ nodes }) => nodes.every(({ state }) => state.list[0] === 0) },
      };`,
    );
    const protocol = { file, forMs: 200, f: 1, twice: false, ...fields };
    return { experiment: 'protocol', engine: 'sim', protocol, nodes: { count: 2 } } as const;
  }

  for (const write of [
    'node.up.fill.call(list, 1)',
    'Array.from.call(function () { return list; }, [1])',
    'Array.of.call(function () { return list; }, 1)',
    'new (class extends class { constructor() { return list; } } { 0 = 1; })()',
    'new (class extends function () { return list; } { 0 = 1; })()',
  ])
    it(`is found even if it's undone: ${write}`, async () => {
      expect(await failedChecks(experiment(write, { isUndone: true }))).to.deep.equal(['zero']);
    });

  for (const [what, options] of [
    ['without the determinism check', {}],
    ['in a state with a getter', { extra: 'get size() { return 1; }' }],
    ['in a watched field', { watch: ['list'] }],
    ["by the determinism check's audit if it's undone", { twice: true, isUndone: true }],
  ] as const)
    it(`is found ${what}, although the barrier misses it`, async () => {
      expect(await failedChecks(experiment('hidden(list)', options))).to.deep.equal(['zero']);
    });

  it("is found in a getter's value, even if it's undone", async () => {
    const extra = `view: ((create) => create(null, { held: { enumerable: true, get: () => O.is(held, 1) } }))(O.create)`;
    const config = experiment('held = 1', { extra });
    const code = readFileSync(config.protocol.file, 'utf8')
      .replace('export default', 'let held = 0; export default')
      .replace("node.log('tick');", 'held = 0;')
      .replace('state.list[0] === 0', '!state.view.held');
    writeFileSync(config.protocol.file, code);
    expect(await failedChecks(config)).to.deep.equal(['zero']);
  });

  it("doesn't show the barrier in an error, or cause one", async () => {
    const { checks } = await run(experiment('(node.state.list[0] ??= []).push(1)'), { seed: 1 });
    expect(checks.find(({ verdict }) => verdict === 'fail')?.detail).to.include(
      'node.state.list[0].push is not',
    );
    expect(await failedChecks(experiment('[].push(...Array(80000).fill(0))'))).to.deep.equal([]);
  });

  it('is found in a node that has restarted since', async () => {
    const restart = { fault: 'restart', nodes: ['n1'], atMs: 35, forMs: 155 } as const;
    const config = experiment("if (node.id === 'n1') hidden(list)");
    expect(await failedChecks({ ...config, faults: { schedule: [restart] } })).to.deep.equal([
      'zero',
    ]);
  });

  it('is found by a search at its first seed', async () => {
    const { failure } = await search(experiment('hidden(list)'), { runs: 3, seed: 1, jobs: 1 });
    expect(failure?.seed).to.equal(1);
  });

  it('turns the barrier off only if it was missed, or if the barrier costs more than it saves', async () => {
    const busy = 'for (let i = 0; i < 1e5; i++) [][0] = i';
    const kept = [];
    for (const write of [
      'list[0] = 1',
      'hidden(list)',
      `node.after(1, 'tick'), node.state.ticks = 1 + +(node.now > 40); ${busy}`,
    ]) {
      const config = experiment(write);
      await run(config, { seed: 1 });
      kept.push(await hasBarrier(configOf(config)));
    }
    expect(kept).to.deep.equal([true, false, false]);
  });

  it('leaves the files of just one run', async () => {
    const out = join(newFolder(), 'run');
    await run(experiment('hidden(list)'), { seed: 1, out });
    expect(readFileSync(join(out, 'logs/n1.log'), 'utf8').match(/tick/g)).to.have.length(4);
    expect(readFileSync(join(out, 'trace.jsonl'), 'utf8').match(/"kind":"run"/g)).to.have.length(1);
  });
});
