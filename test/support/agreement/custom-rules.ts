/** Averaging rules as users write them, each with an experiment that names no attack. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const HELPERS = `const mean = (xs) => xs.reduce((a, b) => a + b, 0) / xs.length;
const mid = (xs) => (Math.min(...xs) + Math.max(...xs)) / 2;
const sorted = (xs) => [...xs].sort((a, b) => a - b);
const median = (xs) => (sorted(xs)[(xs.length - 1) >> 1] + sorted(xs)[xs.length >> 1]) / 2;
const memory = {};`;

const INPUTS = [0.3, 0.4, 0.5, 0.9, 0.1, 0.75, 0.2];

const cluster = (n: number, model: string, f: number, faults: object) => ({
  nodes: { inputs: INPUTS.slice(0, n) },
  agreement: { model, f },
  faults,
});

export const SYNC_CRASH = cluster(5, 'sync-crash', 2, { crash: { probability: 0.03 } });
export const ASYNC_CRASH = cluster(5, 'async-crash', 2, { crash: { probability: 0.01 } });
export const SYNC_BYZANTINE = cluster(7, 'sync-byzantine', 2, { liars: { nodes: 2 } });
export const ASYNC_BYZANTINE = cluster(6, 'async-byzantine', 1, { liars: { nodes: 1 } });

export interface Cluster {
  readonly agreement: object;
  readonly [section: string]: unknown;
}

type Rules = Readonly<Record<string, readonly [cluster: Cluster, code: string]>>;

export const WRONG_RULES = {
  'trims only the high end': [
    SYNC_BYZANTINE,
    '(_, { heard, f }) => mean(heard.slice(0, heard.length - f))',
  ],
  'drops values by their z-score': [
    SYNC_BYZANTINE,
    `(_, { heard }) => {
      const sd = Math.sqrt(mean(heard.map((x) => (x - mean(heard)) ** 2)));
      return mean(heard.filter((x) => Math.abs(x - mean(heard)) <= 2 * sd + 1e-12));
    }`,
  ],
  'keeps the values closest to its own': [
    SYNC_BYZANTINE,
    '(_, { heard, own, n, f }) => mean([...heard].sort((a, b) => Math.abs(a - own) - Math.abs(b - own)).slice(0, n - f))',
  ],
  'sorts numbers as strings': [
    { ...SYNC_BYZANTINE, nodes: { inputs: [18.5, 21, 19.2, 22.4, 20.1, 19.8, 21.6] } },
    '(_, { heard, f }) => mid([...heard].sort().slice(f, heard.length - f))',
  ],
  'stops trimming after four rounds': [
    SYNC_BYZANTINE,
    '(values, { heard, round }) => (round < 4 ? mid(values) : mean(heard))',
  ],
  'takes the median in synchronous rounds': [
    {
      ...cluster(4, 'sync-byzantine', 1, { liars: { nodes: 1 } }),
      nodes: { inputs: [10, 12, 17, 11] },
    },
    '(values) => values[values.length >> 1]',
  ],
  'takes the median in asynchronous rounds': [ASYNC_BYZANTINE, '(values) => median(values)'],
  'takes the minimum in asynchronous rounds': [ASYNC_CRASH, '(values) => values[0]'],
  'assumes that it hears from all n nodes': [
    ASYNC_BYZANTINE,
    '(_, { heard, n, f }) => (heard[f] + heard[n - 1 - f]) / 2',
  ],
  'divides by n': [SYNC_CRASH, '(values, { n }) => values.reduce((a, b) => a + b) / n'],
  'ignores distant values': [
    SYNC_CRASH,
    '(values, { own }) => mean(values.filter((x) => Math.abs(x - own) <= 0.5))',
  ],
  'weights its neighbors by reputation': [
    {
      nodes: { inputs: [3, 4, 5, 9, 1, 7.5, 2, 6] },
      agreement: {
        model: 'sync-graph',
        f: 1,
        topology: { kind: 'chord', offsets: [1, 2, 3, 4, 5] },
      },
      faults: { liars: { nodes: 1 } },
    },
    `(_, { neighbours, own }) => {
      const middle = median([own, ...Object.values(neighbours)]);
      let [sum, weight] = [own, 1];
      for (const [id, x] of Object.entries(neighbours)) {
        const isNear = Math.abs(x - middle) <= 10;
        memory[id] = 0.5 * (memory[id] ?? 1) + (isNear ? 0.5 : 0);
        if (isNear) [sum, weight] = [sum + memory[id] * x, weight + memory[id]];
      }
      return sum / weight;
    }`,
  ],
} as const satisfies Rules;

export const CORRECT_RULES = {
  'takes the midpoint in synchronous rounds': [SYNC_BYZANTINE, '(values) => mid(values)'],
  'takes the midpoint in asynchronous rounds': [ASYNC_BYZANTINE, '(values) => mid(values)'],
  'takes the mean': [ASYNC_CRASH, '(values) => mean(values)'],
  'floods the maximum': [SYNC_CRASH, '(values) => values.at(-1)'],
  'takes small steps': [SYNC_BYZANTINE, '(values, { own }) => own + 0.2 * (mid(values) - own)'],
} as const satisfies Rules;

/** Writes `rule.mjs` and its experiment into a folder, and returns the experiment's path. */
export function saveRule(folder: string, [{ agreement, ...rest }, code]: Rules[string]): string {
  writeFileSync(join(folder, 'rule.mjs'), `${HELPERS}\nexport default ${code};\n`);
  const file = join(folder, 'rule.yaml');
  const experiment = {
    experiment: 'agreement',
    network: { delayMs: { min: 0, max: 20 } },
    agreement: { rule: { file: './rule.mjs' }, ...agreement },
    ...rest,
  };
  writeFileSync(file, JSON.stringify(experiment));
  return file;
}
