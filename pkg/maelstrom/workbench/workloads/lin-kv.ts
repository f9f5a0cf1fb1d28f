/** The `lin-kv` workload, which tests a linearizable key-value store. Each key is checked separately. */
import { checkLinearizable } from '../checkers/linearizable.ts';
import { anyField } from '../clients/fields.ts';
import { registerGenerator } from '../generators/registers.ts';
import type { BigJson } from '../../json.ts';
import { replyField, completeOk, statelessClient } from './operations.ts';
import type { OperationProgram, Workload } from './workload.ts';
import { jsonListOf } from '../checkers/values.ts';
import { callsOf, type OperationHistory } from '../history.ts';

const TIMEOUT_MIN_MS = 1000;
/** How many `cas` calls can all fail by bad luck. Each call has only a one-in-five chance of guessing the old value. */
const MISSES_MAX = 100;

export const linKvWorkload: Workload = {
  name: 'lin-kv',
  doc: 'Maintain a linearizable key-value store, in which every operation appears to take effect at a single instant.',
  rpcs: [
    {
      type: 'read',
      doc: "Returns the value of a key, or error 20 if the key doesn't exist.",
      request: { key: anyField },
      reply: { value: anyField },
    },
    {
      type: 'write',
      doc: 'Sets the value of a key.',
      request: { key: anyField, value: anyField },
      reply: {},
    },
    {
      type: 'cas',
      doc:
        'Sets a key to `to` if its current value is `from`. ' +
        "Returns error 20 if the key doesn't exist, or error 22 if it has a different value.",
      request: { key: anyField, from: anyField, to: anyField },
      reply: {},
    },
  ],
  idempotent: ['read'],
  reusable: true,
  timeoutMs: ({ latency }) => Math.max(10 * latency.mean, TIMEOUT_MIN_MS),
  validate: ({ concurrency, nodes }) => {
    const group = 2 * nodes.length;
    if (concurrency % group === 0) return undefined;
    return (
      `--concurrency must be a multiple of ${group} (twice the node count) for lin-kv, ` +
      `but got ${concurrency}. Try --concurrency 2n.`
    );
  },
  mayRejectAll,
  client: statelessClient({ read, write, cas }),
  plan: ({ nodes }, random) => ({ main: registerGenerator(nodes.length, random) }),
  check: checkLinearizable,
};

/** Whether a correct node might reject every call to `f`. Such a run is inconclusive, but invalid in Maelstrom. */
function mayRejectAll(f: string, history: OperationHistory): boolean {
  const calls = callsOf(history).filter(({ invoke }) => invoke.f === f);
  const writes = history.filter((op) => op.f === 'write' && op.type === 'ok');
  return (
    f !== 'write' &&
    calls.length <= MISSES_MAX &&
    calls.every(({ invoke, completion }) => {
      const [error] = jsonListOf(completion?.error);
      if (error !== 'key-does-not-exist') return f === 'cas' && error === 'precondition-failed';
      const [key] = pairOf(invoke.value);
      return !writes.some(({ index, value }) => index < invoke.index && pairOf(value)[0] === key);
    })
  );
}

function* read(value: BigJson): OperationProgram {
  const [key] = pairOf(value);
  return completeOk([key, replyField(yield { type: 'read', key }, 'value')]);
}

function* write(value: BigJson): OperationProgram {
  const [key, written] = pairOf(value);
  yield { type: 'write', key, value: written };
  return completeOk(value);
}

function* cas(value: BigJson): OperationProgram {
  const [key, change] = pairOf(value);
  const [from, to] = pairOf(change);
  yield { type: 'cas', key, from, to };
  return completeOk(value);
}

function pairOf(value: BigJson): readonly [BigJson, BigJson] {
  const [first = null, second = null] = jsonListOf(value);
  return [first, second];
}
