/**
 * Defines the consistency models. Each model lists the weaker models it implies and the additional anomalies it
 * forbids. The hierarchy follows jepsen.io/consistency and Elle's `consistency_model`. See `anomalies.ts` for sources.
 */
import { impliedBy, type Anomaly, type AnomalyFamily } from './anomalies.ts';

interface Model {
  readonly implies: readonly string[];
  readonly forbids: readonly AnomalyFamily[];
}

const MODELS: Readonly<Record<string, Model>> = {
  'read-uncommitted': {
    implies: [],
    forbids: ['G0', 'duplicate-elements', 'cyclic-versions', 'garbage-read', 'unexpected-steps'],
  },
  'read-committed': { implies: ['read-uncommitted'], forbids: ['G1'] },
  'monotonic-view': { implies: ['read-committed'], forbids: [] },
  'monotonic-snapshot-read': { implies: ['read-committed'], forbids: [] },
  'monotonic-atomic-view': { implies: ['read-committed'], forbids: [] },
  'cursor-stability': { implies: ['read-committed'], forbids: ['lost-update'] },
  'consistent-view': { implies: ['cursor-stability', 'monotonic-view'], forbids: ['G-single'] },
  'forward-consistent-view': { implies: ['consistent-view'], forbids: [] },
  'update-serializable': { implies: ['forward-consistent-view'], forbids: [] },
  'read-atomic': {
    implies: ['monotonic-atomic-view'],
    forbids: ['internal', 'G1a', 'future-read'],
  },
  'causal-cerone': { implies: ['read-atomic'], forbids: [] },
  ROLA: { implies: ['read-atomic'], forbids: ['lost-update'] },
  'parallel-snapshot-isolation': { implies: ['causal-cerone', 'ROLA'], forbids: [] },
  prefix: { implies: ['causal-cerone'], forbids: [] },
  'snapshot-isolation': {
    implies: [
      'forward-consistent-view',
      'monotonic-snapshot-read',
      'parallel-snapshot-isolation',
      'prefix',
    ],
    forbids: ['G-nonadjacent'],
  },
  'repeatable-read': {
    implies: ['cursor-stability', 'monotonic-atomic-view'],
    forbids: ['G2-item', 'lost-update'],
  },
  serializable: {
    implies: ['repeatable-read', 'snapshot-isolation', 'update-serializable'],
    forbids: ['G2'],
  },
  'strong-session-read-uncommitted': { implies: ['read-uncommitted'], forbids: ['G0-process'] },
  'strong-session-read-committed': {
    implies: ['read-committed', 'strong-session-read-uncommitted'],
    forbids: ['G1c-process'],
  },
  'strong-session-snapshot-isolation': {
    implies: ['snapshot-isolation', 'strong-session-read-committed'],
    forbids: ['G1-process', 'G-nonadjacent-process'],
  },
  'strong-session-serializable': {
    implies: ['serializable', 'strong-session-snapshot-isolation'],
    forbids: ['G2-process'],
  },
  'strong-read-uncommitted': {
    implies: ['strong-session-read-uncommitted'],
    forbids: ['G0-realtime'],
  },
  'strong-read-committed': {
    implies: ['strong-session-read-committed', 'strong-read-uncommitted'],
    forbids: ['G1c-realtime'],
  },
  'strong-snapshot-isolation': {
    implies: ['strong-session-snapshot-isolation', 'strong-read-committed'],
    forbids: ['G1-realtime', 'G-nonadjacent-realtime'],
  },
  'strict-serializable': {
    implies: ['strong-session-serializable', 'strong-snapshot-isolation'],
    forbids: ['G2-realtime'],
  },
};

/** Aliases for the models, such as Adya's isolation levels. */
const SYNONYMS: Readonly<Record<string, string>> = {
  'PL-1': 'read-uncommitted',
  'PL-2': 'read-committed',
  'PL-CS': 'cursor-stability',
  'PL-2L': 'monotonic-view',
  'PL-MSR': 'monotonic-snapshot-read',
  'PL-2+': 'consistent-view',
  'PL-FCV': 'forward-consistent-view',
  'PL-3U': 'update-serializable',
  'PL-SI': 'snapshot-isolation',
  'PL-2.99': 'repeatable-read',
  'PL-3': 'serializable',
  'conflict-serializable': 'serializable',
  'PL-SS': 'strict-serializable',
  'strong-serializable': 'strict-serializable',
};

/** Every model name that a user can specify. */
export const CONSISTENCY_MODELS: readonly string[] = [
  ...Object.keys(MODELS),
  ...Object.keys(SYNONYMS),
];

/** Returns the model and every weaker model that it implies. An unknown name implies no other models. */
function impliedModels(name: string): ReadonlySet<string> {
  const found = new Set([SYNONYMS[name] ?? name]);
  for (const model of found) {
    for (const weaker of MODELS[model]?.implies ?? []) found.add(weaker);
  }
  return found;
}

/** Returns true if the anomaly violates at least one of the models. */
export function isForbidden(anomaly: Anomaly, models: readonly string[]): boolean {
  const implied = impliedBy(anomaly);
  return models
    .flatMap((name) => [...impliedModels(name)])
    .some((model) => MODELS[model]?.forbids.some((family) => implied.has(family)));
}

/** Returns the weakest models that the anomalies violate, and the stronger models that are ruled out as a result. */
export function violatedModels(anomalies: readonly Anomaly[]): {
  readonly not: readonly string[];
  readonly alsoNot: readonly string[];
} {
  const violated = Object.keys(MODELS).filter((model) =>
    anomalies.some((anomaly) => isForbidden(anomaly, [model])),
  );
  const weakest = violated.filter((model) =>
    [...impliedModels(model)].every((weaker) => weaker === model || !violated.includes(weaker)),
  );
  return { not: weakest, alsoNot: violated.filter((model) => !weakest.includes(model)) };
}
