/** Explains the most serious transaction anomaly and lists the transactions involved. */
import type { BigJsonObject } from '../../../json.ts';
import { jsonListOf, jsonObjectOf, textOrJson } from '../../checkers/values.ts';
import { describeOp, type Explanation, type BlameContext } from './evidence.ts';

/**
 * A plain description of each anomaly, for readers who don't know the literature. The order determines which anomaly we
 * explain. The clearest and most serious come first, so anomalies in a single read are listed before cycles.
 */
const MEANINGS: Readonly<Record<string, string>> = {
  'unexpected-steps': "a response whose steps don't match the request",
  'garbage-read': 'a read of a value that was never written',
  'duplicate-elements': 'an element that appears twice in a list',
  internal: 'a transaction that contradicts itself',
  'future-read': "a read of the transaction's own later write",
  G1a: 'an aborted read',
  G1b: 'an intermediate read',
  'incompatible-order': 'two reads that disagree about the append order',
  'dirty-update': 'an update based on an aborted write',
  G0: 'a write cycle',
  G1c: 'circular information flow',
  'cyclic-versions': 'a cycle in the version order',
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
    name === base
      ? ''
      : name.endsWith('realtime')
        ? ' involving real-time order'
        : ' involving process order';
  const others = Object.keys(anomalies).filter((other) => other !== name);
  return {
    sentence:
      `${name} (${meaning}${order}): ${textOrJson(first['explanation'])}.` +
      (others.length === 0 ? '' : ` Also found: ${others.join(', ')}.`),
    evidence: indicesIn(first).flatMap((index) => {
      const op = history[index];
      return op === undefined ? [] : [`T${index}: ${describeOp(op)}`];
    }),
  };
}

function severityRank(name: string): number {
  const base = name.replace(/-(process|realtime)$/, '');
  const order = name === base ? 0 : name.endsWith('process') ? 1 : 2;
  const at = SEVERITY.indexOf(base);
  return order * SEVERITY.length + (at === -1 ? SEVERITY.length - 1 : at);
}

/** Returns the distinct history indices of the transactions in an anomaly case. */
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
