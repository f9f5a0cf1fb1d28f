/**
 * Compares one round of agreement among 16 nodes with the same exchange of frames on raw sockets, both during and after
 * JIT warm-up.
 */
import { MASTER } from '../../pkg/core/ids.ts';
import { loadConfig } from '../../pkg/config/load.ts';
import { listenOverTcp } from '../../pkg/lab/tcp-engine.ts';
import { alternate, comparison, type Benchmark, type Row } from './measure.ts';
import { forkScript, said } from './processes.ts';
import { planRun } from '../../pkg/lab/planner.ts';

const NODES = 16;
const FAULTY = 5;
const PAIRS = 5;

/** The ranges of rounds to time. A single run covers both ranges. */
const SPANS = [
  { name: 'the first 1000', from: 0, to: 1000 },
  { name: 'compiled', from: 4000, to: 5000 },
] as const;
const ROUNDS = 5000;

/** Milliseconds per round, for each entry in `SPANS`. */
type Times = readonly number[];

export const round: Benchmark = {
  name: 'round',
  run: async () => {
    const ours: Times[] = [];
    const theirs: Times[] = [];
    // We use `alternate` only to order the runs, and ignore its results.
    await alternate(
      PAIRS,
      async () => ours.push(await lab()),
      async () => theirs.push(await bare()),
    );
    return SPANS.map(({ name }, span): Row => {
      const pairs = ours.map((times, i) => ({
        ours: times[span] ?? Number.NaN,
        rival: theirs[i]?.[span] ?? Number.NaN,
      }));
      const title = `round, ${NODES} nodes, ${name}`;
      return comparison(title, pairs, { show: inMs, target: { atMost: 1.5 } });
    });
  },
};

const EXPERIMENT = {
  experiment: 'agreement',
  nodes: { count: NODES, inputs: { uniform: { min: 0, max: 1 } } },
  agreement: { model: 'async-crash', rule: 'select', f: FAULTY, epsilon: 0.001 },
};

async function lab(): Promise<Times> {
  const config = loadConfig({ file: 'bench', text: JSON.stringify(EXPERIMENT), overrides: {} });
  const { setup, nodes } = planRun(config, 1);
  // Set the round count directly in the plan. No valid configuration runs this many rounds, because the epsilon it
  // would take is too small for a double.
  const plan = { ...setup.plan, stop: 'rounds' as const, rounds: ROUNDS, maxRounds: ROUNDS };
  /** For each round, the times at which the nodes finished it. */
  const ends = Array.from({ length: ROUNDS }, (): number[] => []);
  const master = await listenOverTcp({
    setup: { ...setup, plan },
    header: {},
    nodes,
    ip: config.master.ip,
    port: 0,
    run: 'bench',
    security: 'auth',
    secret: 'known to the processes of this run',
    limits: config.network,
    allowOverBudget: false,
    schedule: [],
    start: { by: 'master' },
    log: () => undefined,
    observe: (event) => {
      if (event.kind !== 'record' || event.record.node === MASTER) return;
      const { kind, round: of, at } = event.record;
      if (kind === 'round') ends[Number(of)]?.push(at);
    },
  });
  const { orderly, cause } = await master.run();
  if (!orderly) throw new Error(cause);
  return timesOf(
    (of) => Math.min(...(ends[of] ?? [])),
    (of) => Math.max(...(ends[of - 1] ?? [])),
  );
}

/** Averages the time per round, from when the first node enters a span until the last node finishes it. */
function timesOf(first: (round: number) => number, last: (round: number) => number): Times {
  return SPANS.map(({ from, to }) => (last(to) - first(from)) / (to - from));
}

function inMs(ms: number): string {
  return `${ms.toFixed(2)} ms`;
}

async function bare(): Promise<Times> {
  const marks = SPANS.flatMap(({ from, to }) => [from, to]);
  const options = [NODES, FAULTY, ROUNDS, ...marks].map(String);
  const nodes = Array.from({ length: NODES }, (_, index) =>
    forkScript('bare-round.js', String(index), ...options),
  );
  const ports = await Promise.all(nodes.map(said));
  const answers = nodes.map(said);
  for (const node of nodes) node.send(ports);
  const times = (await Promise.all(answers)) as readonly Readonly<Record<number, number>>[];
  const when = (mark: number): number[] => times.map((of) => of[mark] ?? Number.NaN);
  return timesOf(
    (of) => Math.min(...when(of)),
    (of) => Math.max(...when(of)),
  );
}
