/** The workloads `txn-list-append` and `txn-rw-register`: transactions over keys that hold lists or single values. */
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
    'Carry out transactions of reads `["r", key, null]` and appends `["append", key, value]` in order; ' +
    'answer with the same transaction, the lists that were read filled in (null for a key never written).',
  write: 'append',
  check: checkListAppend,
});

export const rwRegisterWorkload = txnWorkload({
  name: 'txn-rw-register',
  doc:
    'Carry out transactions of reads `["r", key, null]` and writes `["w", key, value]` in order; ' +
    'answer with the same transaction, the values that were read filled in (null for a key never written).',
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
    rpcs: [{ type: 'txn', doc: 'A transaction to be carried out.', request: body, reply: body }],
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
 * Reads `1.0` in a reply as the integer 1. Maelstrom takes written values from the reply too, so it accepts a node that
 * writes all numbers with a fraction.
 */
function doublesToIntegers(steps: BigJson): BigJson {
  return parseJson(jsonText(steps));
}
