/** Runs a row of the table of fault behaviors, and lists what each node observed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { run, type Cluster, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { HANG_TIMEOUT_MS } from '../processes/lab-process.ts';
import { REPO_ROOT } from '../repository.ts';

export const TABLE_FOLDER = join(REPO_ROOT, 'test/fixtures/fault-model/table');

/** `script`, `onStart`, `onRestart`, and `onBack` are the settings of `probe.mjs`. */
export interface Row {
  readonly n?: number;
  readonly schedule?: readonly object[];
  readonly faults?: object;
  readonly network?: object;
  readonly protocol?: object;
  readonly requests?: readonly object[];
  readonly forMs?: number;
  readonly script?: readonly unknown[];
  readonly onStart?: object;
  readonly onRestart?: object;
  readonly onBack?: string;
  /** If true, the order of all of n1's events counts. Otherwise, only the order of each peer's messages does. */
  readonly order?: unknown;
  /** If true, the order of a peer's messages doesn't count either. */
  readonly loose?: boolean;
  /** @param settle Waits until the nodes have seen the effects of everything so far. */
  readonly during?: (cluster: Cluster, settle: () => Promise<void>) => Promise<void>;
}

type Observation = Record<'node' | 'kind' | 'text', string> & { seq: number; value?: number };
type Lanes = Record<string, readonly string[]>;
type States = Readonly<Record<string, { readonly seen: readonly string[] } | null>>;

const USUAL_SCRIPT = [500, 1300, 3000].map((atMs, i) => [atMs, '*', 'ABC'[i], 'save cast look']);

/** Runs a row in the simulator first, so that over TCP, it can wait for the same states instead of for a time. */
export async function observeBoth(row: Row, folder: string): Promise<Record<'sim' | 'tcp', Lanes>> {
  const expected: unknown[] = [];
  const sim = await observe(row, 'sim', folder, async ({ sleep, until }) => {
    await sleep(2000);
    await until('state', (states: States) => expected.push(sorted(states)));
  });
  const tcp = await observe(row, 'tcp', folder, async ({ until }) => {
    const states = expected.shift();
    await until('state', (all: States) => isDeepStrictEqual(sorted(all), states), HANG_TIMEOUT_MS);
  });
  return { sim, tcp };
}

const sorted = (states: States) =>
  Object.fromEntries(Object.entries(states).map(([id, state]) => [id, state?.seen.toSorted()]));

async function observe(
  row: Row,
  engine: 'sim' | 'tcp',
  folder: string,
  settle: (cluster: Cluster) => Promise<void>,
): Promise<Lanes> {
  const out = join(folder, engine);
  const during = row.during && ((cluster: Cluster) => row.during!(cluster, () => settle(cluster)));
  const { nodes } = await run<'protocol'>(experimentOf(row), {
    engine,
    seed: 1,
    baseFolder: TABLE_FOLDER,
    out,
    during,
  });
  const records = readFileSync(join(out, 'trace.jsonl'), 'utf8').trim().split('\n');
  const lanes = lanesOf(
    records.map((line) => JSON.parse(line)),
    row,
  );
  return { ...lanes, fates: nodes.map(({ fate }) => fate) };
}

function experimentOf(row: Row): ExperimentInput<'protocol'> {
  const { n = 3, during, script = during ? [] : USUAL_SCRIPT, onStart, onRestart, onBack } = row;
  const experiment = {
    experiment: 'protocol',
    nodes: { inputs: Array.from({ length: n }, (_, i) => i + 1) },
    network: row.network,
    master: { runMs: 10 * HANG_TIMEOUT_MS },
    protocol: {
      file: './probe.mjs',
      f: n === 5 ? 2 : 1,
      ...(during ? { settleMs: 100 } : { forMs: row.forMs ?? 3500 }),
      requests: row.requests,
      ...row.protocol,
      settings: { script, onStart, onRestart, onBack },
    },
    faults: { schedule: row.schedule, ...row.faults },
  };
  // Drop the undefined fields.
  return JSON.parse(JSON.stringify(experiment));
}

/** Groups the observations by node, by incarnation, and by kind, so that only a defined order counts. */
function lanesOf(records: readonly Observation[], { order, loose }: Row): Lanes {
  const lanes: Record<string, string[]> = {};
  const lives = new Map<string, number>();
  const add = (lane: string, text: string): void => void (lanes[lane] ??= []).push(text);
  for (const { node, kind, text, value } of records.toSorted((a, b) => a.seq - b.seq)) {
    if (kind === 'decide' || kind === 'answer') add(`${node} ${kind}`, String(value));
    if (kind !== 'log' || !text.startsWith('@')) continue;
    const [event, ...rest] = JSON.parse(text.slice(2));
    if (event === 'start') lives.set(node, (lives.get(node) ?? 0) + 1);
    const who = `${node}.${lives.get(node)}`;
    const what = event === 'msg' || event === 'notice' ? `${event} ${rest.shift()}` : event;
    add(`${who} ${what}`, rest.join('|'));
    if (order === true && node === 'n1' && event !== 'start' && event !== 'look')
      add(`${who} order`, `${what}: ${rest[0]}`);
  }
  if (loose) for (const lane of Object.values(lanes)) lane.sort();
  return lanes;
}
