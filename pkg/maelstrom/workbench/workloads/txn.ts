/** The `txn-list-append` and `txn-rw-register` workloads, which run transactions on lists and registers. */
import { anyField, listField, tupleField } from '../clients/fields.ts';
import { type BigJson, jsonText, parseJson } from '../../json.ts';
import { replyField, statelessClient, singleRequest } from './operations.ts';
import type { Workload } from './workload.ts';
import { checkListAppend } from '../checkers/list-append.ts';
import { checkRwRegister } from '../checkers/rw-register.ts';
import { repeat } from '../generators/generator.ts';
import { transactionSource } from '../generators/transactions.ts';

export const listAppendWorkload = txnWorkload({
  name: 'txn-list-append',
  doc:
    'Execute each transaction\'s reads (`["r", key, null]`) and appends (`["append", key, value]`) in order. ' +
    'Respond with the same transaction, filling in the list for each read (null if the key was never written).',
  write: 'append',
  check: checkListAppend,
});

export const rwRegisterWorkload = txnWorkload({
  name: 'txn-rw-register',
  doc:
    'Execute each transaction\'s reads (`["r", key, null]`) and writes (`["w", key, value]`) in order. ' +
    'Respond with the same transaction, filling in the value for each read (null if the key was never written).',
  write: 'w',
  check: checkRwRegister,
});

interface TxnWorkloadOptions {
  readonly name: string;
  readonly doc: string;
  readonly write: 'append' | 'w';
  readonly check: Workload['check'];
}

function txnWorkload({ name, doc, write, check }: TxnWorkloadOptions): Workload {
  const body = { txn: listField(tupleField(anyField, anyField, anyField)) };
  return {
    name,
    doc,
    rpcs: [{ type: 'txn', doc: 'Executes a transaction.', request: body, reply: body }],
    idempotent: [],
    reusable: true,
    client: statelessClient({
      txn: (value) =>
        singleRequest({ type: 'txn', txn: value }, (reply) =>
          doublesToIntegers(replyField(reply, 'txn')),
        ),
    }),
    plan: (settings, random) => ({
      main: repeat(transactionSource({ ...settings, write }, random)),
    }),
    check,
  };
}

/**
 * Converts floats like `1.0` in a response to integers. Maelstrom takes both read and written values from the response,
 * so it accepts a node that encodes every number as a float.
 */
function doublesToIntegers(steps: BigJson): BigJson {
  return parseJson(jsonText(steps));
}
