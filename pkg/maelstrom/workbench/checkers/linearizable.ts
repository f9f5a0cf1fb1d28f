/**
 * Checks that every key in a key-value store behaves like a single register. Linearizability is a local property
 * (Herlihy and Wing, 1990, theorem 1), so each key is checked separately. Source: `jepsen.tests.linearizable-register`
 * (cas-register, initially nil).
 */
import type { BigJson, BigJsonObject } from '../../json.ts';
import { callsOf, type HistoryCall, type OperationHistory, type Op } from '../history.ts';
import { worstValidity, type CheckResult } from '../verdict.ts';
import { searchRegister, type RegisterCall } from '../../../checkers/register-search.ts';
import { Numbering } from './numbering.ts';
import { jsonKeyOf, jsonListOf, opToJson, textOrJson } from './values.ts';
import { groupBy } from '../../../core/maps.ts';
import { itemAt } from '../../../core/item-at.ts';

/** The maximum number of concurrent operations listed for a failure. */
const LISTED_MAX = 10;

/** Returns the result for each key, along with the keys that failed. */
export function checkLinearizable(history: OperationHistory): CheckResult {
  const byKey = groupBy(callsOf(history), (call) => jsonKeyOf(keyOf(call)));
  const results = [...byKey.values()].map(
    (calls) => [keyOf(calls[0]), checkRegister(calls.filter(isInformative))] as const,
  );
  const failed = results.filter(([, result]) => result['valid?'] === false);
  return {
    'valid?': worstValidity(results.map(([, result]) => result['valid?'])),
    results: Object.fromEntries(results.map(([key, result]) => [textOrJson(key), result])),
    failures: failed.map(([key]) => key),
  };
}

function keyOf({ invoke }: HistoryCall): BigJson {
  return jsonListOf(invoke.value)[0] ?? null;
}

/** Returns false for calls that definitely didn't happen and for reads whose result is unknown. */
function isInformative({ invoke, completion }: HistoryCall): boolean {
  return invoke.f === 'read' ? completion?.type === 'ok' : completion?.type !== 'fail';
}

function checkRegister(calls: readonly HistoryCall[]): CheckResult {
  const values = new Numbering();
  const initial = values.numberOf(null);
  const verdict = searchRegister(
    calls.map((call) => registerCall(call, values)),
    initial,
  );
  const count = { count: calls.length };
  switch (verdict.kind) {
    case 'linearizable':
      return { 'valid?': true, ...count };
    case 'gave-up':
      return { 'valid?': 'unknown', ...count, error: `gave up after ${verdict.steps} steps` };
    case 'impossible': {
      const { invoke, completion: op = invoke } = itemAt(calls, verdict.call);
      return {
        'valid?': false,
        ...count,
        op: opToJson(op),
        'previous-ok': opOrNull(previousOk(calls, op)),
        'could-hold': verdict.possible.map((number) => values.valueOf(number)),
        concurrent: verdict.open.slice(0, LISTED_MAX).map((i) => opOrNull(calls[i]?.invoke)),
      };
    }
  }
}

function registerCall({ invoke, completion }: HistoryCall, values: Numbering): RegisterCall {
  const certain = completion?.type === 'ok' ? completion : undefined;
  const when = { invoked: invoke.index, returned: certain?.index };
  const [, value = null] = jsonListOf((certain ?? invoke).value);
  switch (invoke.f) {
    case 'read':
      return { ...when, from: values.numberOf(value), to: undefined };
    case 'write':
      return { ...when, from: undefined, to: values.numberOf(value) };
    default: {
      const [from = null, to = null] = jsonListOf(value);
      return { ...when, from: values.numberOf(from), to: values.numberOf(to) };
    }
  }
}

/** Returns the last operation that completed with `ok` before `op`. */
function previousOk(calls: readonly HistoryCall[], op: Op): Op | undefined {
  return calls
    .flatMap(({ completion }) => (completion?.type === 'ok' ? [completion] : []))
    .toSorted((a, b) => a.index - b.index)
    .findLast(({ index }) => index < op.index);
}

function opOrNull(op: Op | undefined): BigJsonObject | null {
  return op === undefined ? null : opToJson(op);
}
