/** Checks that every echo response matches its request. Source: Maelstrom, `workload/echo.clj`. */
import type { BigJson } from '../../json.ts';
import { callsOf, type OperationHistory } from '../history.ts';
import type { CheckResult } from '../verdict.ts';
import { jsonKeyOf, jsonObjectOf, opToJson } from './values.ts';

/** Compares each response with its request. A request that gets no response also counts as an error. */
export function checkEcho(history: OperationHistory): CheckResult {
  const errors: BigJson[] = [];
  for (const { invoke, completion } of callsOf(history)) {
    const reply = completion?.type === 'ok' ? jsonObjectOf(completion.value)['echo'] : undefined;
    if (reply !== undefined && jsonKeyOf(reply) === jsonKeyOf(invoke.value)) continue;
    errors.push([
      'Expected a message with :echo',
      invoke.value,
      'But received',
      completion === undefined ? null : opToJson(completion),
    ]);
  }
  return { 'valid?': errors.length === 0, errors };
}
