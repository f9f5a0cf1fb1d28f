/**
 * Simulator speed benchmarks.
 *
 * `events` pushes a rumor through 1,000 nodes with a fan-out of 4 and no trace. An event is one message delivery,
 * including the sends that it triggers.
 *
 * `rumor` and `averaging` run the million-node examples at several sizes, from planning to the last trace record.
 * `agreement` times seeded runs of an experiment, from planning to the verdict.
 */
import { join } from 'node:path';
import { nodeId, type NodeId } from '../../pkg/core/ids.ts';
import type { Effect, Event, Process } from '../../pkg/core/process.ts';
import { Random, hashedFloat } from '../../pkg/core/random.ts';
import { Host } from '../../pkg/host/host.ts';
import { simEngine } from '../../pkg/lab/sim/simulate.ts';
import { SimNetwork } from '../../pkg/sim/sim-network.ts';
import { gossipConfig } from '../support/experiments/config.ts';
import { REPO_ROOT } from '../support/repository.ts';
import { experimentOf, simulate } from '../support/experiments/simulate.ts';
import { planRun } from '../../pkg/lab/planner.ts';

export interface BenchRow {
  readonly name: string;
  readonly value: number;
  readonly unit: string;
}

const NODES = 1000;
const FAN_OUT = 4;
/** We keep spreading rumors until we reach this many events, so that startup costs are negligible. */
const EVENTS_MIN = 400_000;

interface Rumor {
  readonly kind: 'rumor';
}

const RUMOR: Rumor = { kind: 'rumor' };

/** A node forwards the rumor to four random nodes when it first receives it. */
class Gossip implements Process<Rumor> {
  readonly #ids: readonly NodeId[];
  readonly #self: number;
  readonly #seed: number;
  #knows = false;

  constructor(ids: readonly NodeId[], self: number, seed: number) {
    this.#ids = ids;
    this.#self = self;
    this.#seed = seed;
  }

  step(_event: Event<Rumor>): readonly Effect<Rumor>[] {
    if (this.#knows) return [];
    this.#knows = true;
    const effects: Effect<Rumor>[] = [];
    for (let draw = 0; draw < FAN_OUT; draw++) {
      const index = hashedFloat(this.#seed, this.#self, draw) * this.#ids.length;
      effects.push({ kind: 'send', to: this.#ids[Math.floor(index)]!, body: RUMOR });
    }
    return effects;
  }

  view() {
    return { knows: this.#knows };
  }
}

/** Spreads one rumor among `ids`. @returns the number of events and the time taken, excluding setup. */
function spreadRumor(
  ids: readonly NodeId[],
  seed: number,
): { readonly events: number; readonly ms: number } {
  const network = new SimNetwork<Rumor>({
    random: Random.fromSeed(seed),
    latencyMs: { min: 1, max: 20 },
    parse: () => RUMOR,
    fast: false,
  });
  const shared = { peers: [], record: () => {}, recordMessages: false };
  const hosts = ids.map((id, index) => {
    const node = network.add(id);
    const process = new Gossip(ids, index, seed);
    return new Host<Rumor>({ process, transport: node, clock: node, ...shared });
  });
  const before = performance.now();
  hosts[0]?.start();
  let events = 1;
  while (network.queue.runNext()) events += 1;
  return { events, ms: performance.now() - before };
}

/** Measures the time per event with 1,000 nodes, including message encoding and decoding. */
export async function eventTimes(): Promise<readonly BenchRow[]> {
  const ids = Array.from({ length: NODES }, (_, index) => nodeId(`n${index + 1}`));
  spreadRumor(ids, 0);
  let [count, ms] = [0, 0];
  for (let seed = 1; count < EVENTS_MIN; seed++) {
    const run = spreadRumor(ids, seed);
    count += run.events;
    ms += run.ms;
  }
  return [{ name: `an event among ${NODES} nodes`, value: (1e6 * ms) / count, unit: 'ns' }];
}

const SIZES = [10_000, 100_000, 1_000_000];

export function rumor(sizes = SIZES): Promise<readonly BenchRow[]> {
  return examples('million', sizes);
}

export function averaging(sizes = SIZES): Promise<readonly BenchRow[]> {
  return examples('million-average', sizes);
}

/** Runs an example at increasing sizes. The reported memory is the process's peak so far. */
async function examples(name: string, sizes: readonly number[]): Promise<readonly BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const size of sizes) {
    const overrides = { sets: [`nodes.count=${size}`] };
    const config = gossipConfig({ file: join(REPO_ROOT, 'examples', `${name}.yaml`), overrides });
    let sent = 0;
    const [before, busy] = [performance.now(), process.cpuUsage()];
    await simEngine({ fast: false })(planRun(config, 1), {
      observe: (event) => {
        if (event.kind === 'record' && event.record.kind === 'traffic') {
          sent = Number(event.record['sent']);
        }
      },
      signal: new AbortController().signal,
      log: () => {},
    });
    const ms = performance.now() - before;
    const { user, system } = process.cpuUsage(busy);
    const title = `${name}, ${size.toLocaleString('en')} nodes`;
    rows.push(
      { name: title, value: ms / 1000, unit: 's' },
      { name: `${title}: processor time`, value: (user + system) / 1e6, unit: 's' },
      { name: `${title}: of a message`, value: (1000 * (user + system)) / sent, unit: 'ns' },
      { name: `${title}: memory`, value: process.resourceUsage().maxRSS / 1000, unit: 'MB' },
    );
  }
  return rows;
}

const RUNS = 10_000;

/** Like config.yaml, but takes exactly ten rounds: the spread starts at 1 and halves each round, and 2^-10 < 0.001. */
const EXPERIMENT = experimentOf({
  nodes: { count: 7, inputs: [0.3, 0.4, 0.5, 1, 0, 0.75, 0.2] },
  agreement: { model: 'async-crash', rule: 'midpoint', f: 2, epsilon: 0.001, stop: 'rounds' },
  network: { delayMs: { min: 0, max: 20 } },
  faults: { crash: { probability: 0.03 } },
});

/** Times seeded agreement runs on one core, from planning to the verdict. */
export async function agreement(runs = RUNS): Promise<readonly BenchRow[]> {
  const before = performance.now();
  for (let seed = 0; seed < runs; seed++) {
    const { judgement, plan } = await simulate(EXPERIMENT, seed, { fast: true });
    if (judgement.verdict !== 'pass' || plan.setup.plan.rounds !== 10) {
      throw new Error(`seed ${seed}: ${judgement.verdict} after ${plan.setup.plan.rounds} rounds`);
    }
  }
  const ms = performance.now() - before;
  const name = `agreement, ${runs.toLocaleString('en')} runs of n = 7, f = 2, ten rounds`;
  return [
    { name, value: ms / 1000, unit: 's' },
    { name: 'agreement: time of a run', value: ms / runs, unit: 'ms' },
  ];
}
