/** For transactions: describes the worst anomaly, with the transactions that cause it. */
import type { BigJsonObject } from '../../../json.ts';
import { jsonListOf, jsonObjectOf, textOrJson } from '../../checkers/values.ts';
import { describeOp, type Explanation, type BlameContext } from './evidence.ts';

/**
 * What the names mean, for readers who do not know the papers. The clearest and worst come first, so cycles come after
 * errors that a single read shows.
 */
const MEANINGS: Readonly<Record<string, string>> = {
  'unexpected-steps': 'an answer with other steps than were asked for',
  'garbage-read': 'a read of what nobody wrote',
  'duplicate-elements': 'an element twice in a list',
  internal: 'a transaction that contradicts itself',
  'future-read': 'a read of what the transaction writes later',
  G1a: 'an aborted read',
  G1b: 'an intermediate read',
  'incompatible-order': 'two reads that fit no common order',
  'dirty-update': 'an update built on an aborted one',
  G0: 'a dirty write: writes that interleave',
  G1c: 'circular information flow',
  'cyclic-versions': 'versions in a circle',
  'lost-update': 'a lost update',
  'G-single': 'read skew',
  'G-nonadjacent': 'a long fork',
  'G2-item': 'write skew',
};

const SEVERITY = Object.keys(MEANINGS);

export function explainAnomaly({ history, results }: BlameContext): Explanation | undefined {
  const anomalies = jsonObjectOf(results['anomalies']);
  const [name] = Object.keys(anomalies).toSorted((a, b) => severityRank(a) - severityRank(b));
  if (name === undefined) return undefined;
  const cases = jsonListOf(anomalies[name]);
  const first = jsonObjectOf(cases[0]);
  const base = name.replace(/-(process|realtime)$/, '');
  const meaning = MEANINGS[base] ?? base;
  const order =
    name === base ? '' : name.endsWith('realtime') ? ' across real time' : ' within a process';
  const others = Object.keys(anomalies).filter((other) => other !== name);
  return {
    sentence:
      `${name}, ${meaning}${order}: ${textOrJson(first['explanation'])}.` +
      (others.length === 0 ? '' : ` Also found: ${others.join(', ')}.`),
    evidence: indicesIn(first).flatMap((index) => {
      const op = history[index];
      return op === undefined ? [] : [`T${index}: ${describeOp(op)}`];
    }),
  };
}

/** An unusual observation of the checker that violates no guarantee. */
export function explainWarning({ results: { warning } }: BlameContext): Explanation | undefined {
  return typeof warning === 'string' ? { sentence: warning, evidence: [] } : undefined;
}

function severityRank(name: string): number {
  const base = name.replace(/-(process|realtime)$/, '');
  const order = name === base ? 0 : name.endsWith('process') ? 1 : 2;
  const at = SEVERITY.indexOf(base);
  return order * SEVERITY.length + (at === -1 ? SEVERITY.length - 1 : at);
}

/** The positions of the transactions in a case, without duplicates. */
function indicesIn(found: BigJsonObject): readonly number[] {
  const quoted = [
    ...jsonListOf(found['cycle']),
    ...jsonListOf(found['txns']),
    found['op'] ?? null,
    found['writer'] ?? null,
  ];
  const indices = quoted.map((op) => jsonObjectOf(op)['index']);
  return [...new Set(indices.filter((index) => typeof index === 'number'))];
}
