/** Generates the table of supported faults by validating each fault in each kind of experiment. */
import { parse } from 'yaml';
import { allSettings } from '../../pkg/config/settings.ts';
import { validate } from '../../pkg/config/validate.ts';
import { groupBy } from '../../pkg/core/maps.ts';
import { BASE_EXPERIMENTS } from '../support/experiments/base-experiments.ts';

const inputs = { uniform: { min: 0, max: 1 } };
const agreement = (model: string) => ({
  experiment: 'agreement',
  nodes: { count: 6, inputs },
  agreement: { model, f: 1 },
});

const SETUPS: Readonly<Record<string, object>> = {
  '`async-byzantine`': agreement('async-byzantine'),
  '`sync-byzantine`': agreement('sync-byzantine'),
  Vectors: BASE_EXPERIMENTS['vectors with a Byzantine node']!,
  Clocks: BASE_EXPERIMENTS['clocks']!,
  Gossip: BASE_EXPERIMENTS['gossip reliable']!,
  Broadcast: BASE_EXPERIMENTS['broadcast flood']!,
  Custom: BASE_EXPERIMENTS['protocol']!,
};

function faultSamples(): ReadonlyMap<string, object> {
  const entries = allSettings()
    .get('faults.schedule[].fault')!
    .filter(({ node }) => 'example' in node);
  return new Map<string, object>([
    ...entries.map(
      ({ node }) => [String(node.const), { schedule: [parse(String(node['example']))] }] as const,
    ),
    ['plan', { plan: [{ node: 'n1', afterSends: 1 }] }],
    ['crash.probability', { crash: { probability: 0.1 } }],
    ['liars', { liars: { nodes: 1 } }],
    ['random.churn', { random: { churn: { stayMs: 500, awayMs: 50 } } }],
    ...['atRound', 'whenDecided'].map(
      (key) => [key, { schedule: [{ fault: 'crash', nodes: 1, [key]: 1 }] }] as const,
    ),
  ]);
}

/** Returns the table's header and rows. Faults share a row if they're supported by the same kinds of experiments. */
export function faultMatrix(): readonly [
  header: readonly string[],
  rows: readonly (readonly string[])[],
] {
  const rows = groupBy([...faultSamples()], ([, faults]) =>
    Object.values(SETUPS)
      .map((setup) => (validate({ ...setup, faults }).experiment ? '✓' : ''))
      .join(),
  );
  return [
    ['Fault', ...Object.keys(SETUPS)],
    [...rows].map(([marks, faults]) => [
      faults.map(([name]) => `\`${name}\``).join(', '),
      ...marks.split(','),
    ]),
  ];
}
