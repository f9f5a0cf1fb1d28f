import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Model, RuleName, StopKind } from '../../../pkg/algorithms/agreement/plan.ts';
import { nodeId } from '../../../pkg/core/ids.ts';
import { Random } from '../../../pkg/core/random.ts';
import { randomCrashPlan } from '../../../pkg/faults/crash-plan.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { quickOrLong } from '../../support/effort.ts';
import { simulateAndSave } from '../../support/experiments/kept-runs.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { experimentOf, simulate } from '../../support/experiments/simulate.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

const withoutBytes = (trace: string): string => trace.replace(/"bytes":\d+/g, '');

describe('a simulated run', () => {
  const folder = temporaryFolders();

  it('produces the same trace whether or not messages are serialized', async () => {
    const config = loadConfig({
      file: join(REPO_ROOT, 'config.yaml'),
      overrides: { engine: 'sim', sets: ['trace.level=full'] },
    });
    const [coded, fast] = await Promise.all(
      [false, true].map(async (isFast) => {
        const run = await simulateAndSave(config, 3, join(folder(), 'run'), { fast: isFast });
        return readFileSync(join(run.folder, 'trace.jsonl'), 'utf8');
      }),
    );
    expect(withoutBytes(fast ?? '') === withoutBytes(coded ?? ''), 'equal traces').to.equal(true);
    expect(fast).to.include('"bytes":0');
  });
});

const experiment = (count: number) =>
  experimentOf({
    nodes: { count, inputs: { uniform: { min: 0, max: 1 } } },
    agreement: { rule: 'select', f: 2, epsilon: 0.001 },
    network: { delayMs: { min: 0, max: 20 }, loss: 0.1, duplicate: 0.2, reorder: 0.3 },
    trace: { level: 'full' },
  });

const inputs = (count: number) => planRun(experiment(count), 7).setup.plan.inputs;

const draw = (count: number) =>
  randomCrashPlan({
    candidates: Array.from({ length: count }, (_, index) => nodeId(`n${index + 1}`)),
    budget: count,
    probability: 0.03,
    random: Random.fromSeed(7),
  });

// Later messages depend on earlier arrivals, including the new node's. We therefore compare only the first message on
// each link, before any retransmission.
const deliveries = async (count: number) => {
  const { records, plan } = await simulate(experiment(count), 7);
  const { resendMs = 0 } = plan.setup.plan;
  return records.flatMap(({ node, kind, at, from, body }) => {
    const added = node === 'n8' || from === 'n8';
    const first = JSON.stringify(body ?? null).includes('"round":0');
    return kind === 'receive' && first && !added && at < resendMs ? [[from, node, at]] : [];
  });
};

describe('adding a node to a simulation', () => {
  it("doesn't change the other nodes' random inputs", () => {
    const { n8: _added, ...others } = inputs(8);
    expect(others).to.deep.equal(inputs(7));
  });

  it("doesn't change the other nodes' random crash points", () => {
    expect(draw(8).slice(0, 7)).to.deep.equal(draw(7));
  });

  it("doesn't change the delivery times of the first messages between the other nodes", async () => {
    const [seven, eight] = [await deliveries(7), await deliveries(8)];
    expect(eight).to.deep.equal(seven);
    // Some of the 42 links lose their first message, and some deliver it twice.
    expect(seven.length).to.be.within(30, 55);
    expect(seven.length).not.to.equal(42);
  });
});

interface Size {
  readonly model: Model;
  readonly n: number;
  readonly f: number;
  readonly liars?: readonly string[];
}

/** Roughly the smallest cluster in which each model supports every stopping rule. */
const SIZES: readonly Size[] = [
  { model: 'sync-crash', n: 4, f: 1 },
  { model: 'async-crash', n: 7, f: 2 },
  { model: 'sync-byzantine', n: 4, f: 1, liars: ['n2'] },
  { model: 'async-byzantine', n: 6, f: 1, liars: ['n3'] },
];
const RULES: readonly RuleName[] = ['mean', 'midpoint', 'select'];
const STOPS: readonly StopKind[] = ['master', 'rounds', 'local'];
const STRATEGIES = ['split-brain', 'extreme', 'random', 'silent'];
const SEEDS = quickOrLong(8, 25);

describe('simulated agreement runs', () => {
  for (const { model, n, f, liars } of SIZES) {
    it(`pass with each averaging and stopping rule in ${model} (n = ${n}, f = ${f}, ${SEEDS} seeds)`, async () => {
      for (const rule of RULES) {
        for (const stop of STOPS) {
          for (let seed = 0; seed < SEEDS; seed++) {
            const strategy = STRATEGIES[seed % STRATEGIES.length];
            const config = experimentOf({
              nodes: { count: n, inputs: { uniform: { min: -5, max: 5 } } },
              agreement: { model, rule, f, stop, epsilon: 0.01 },
              network: { delayMs: { min: 0, max: 20 }, duplicate: 0.1, reorder: 0.1 },
              faults:
                liars === undefined
                  ? { crash: { probability: 0.05 } }
                  : { liars: { nodes: liars, strategy } },
            });
            const { judgement } = await simulate(config, seed);
            const wrong = judgement.checks.filter(({ verdict }) => verdict !== 'pass');
            expect(wrong, `${rule}, stop: ${stop}, seed ${seed}`).to.deep.equal([]);
          }
        }
      }
    });
  }
});
