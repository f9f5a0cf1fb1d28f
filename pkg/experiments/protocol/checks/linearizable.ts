/** The check `linearizable` for the requests of clients. Each key is a separate register that starts as null. */
import { duration } from '../../../checkers/rounding.ts';
import { objectOf } from '../../../checkers/record-fields.ts';
import { conclude, type Outcome } from '../../../checkers/check.ts';
import { count } from '../../../checkers/wording.ts';
import type { Json } from '../../../core/json.ts';
import { Numbering } from '../../../maelstrom/workbench/checkers/numbering.ts';
import {
  searchRegister,
  type RegisterCall,
} from '../../../maelstrom/workbench/checkers/register-search.ts';
import type { PlannedRequest } from '../../../protocol/plan.ts';
import type { ProtocolHistory } from './history.ts';

/** A request that a node has received, with the time of its invocation (`from`) and its answer, if any. */
interface InvokedRequest extends PlannedRequest {
  readonly from: number;
  readonly answer: { readonly at: number; readonly value: Json } | undefined;
}

export function checkRequestsLinearizable(history: ProtocolHistory): Outcome {
  const byKey = new Map<string, InvokedRequest[]>();
  for (const request of invokedRequests(history)) {
    const key = JSON.stringify(field(request.args, 'key'));
    byKey.set(key, [...(byKey.get(key) ?? []), request]);
  }
  const violations: string[] = [];
  const doubts: string[] = [];
  for (const [key, requests] of byKey) {
    const values = new Numbering();
    const initial = values.numberOf(null);
    const verdict = searchRegister(callsOf(requests, values), initial);
    if (verdict.kind === 'gave-up')
      doubts.push(
        `Not decided: there are too many possible orders for ${key}. Send fewer requests at the same time.`,
      );
    if (verdict.kind === 'impossible') violations.push(violationText(key, requests[verdict.call]));
  }
  const total = [...byKey.values()].reduce((sum, { length }) => sum + length, 0);
  if (total === 0) {
    const { length } = history.plan.requests.filter(({ id, node }) =>
      history.nodes.get(node)?.requestedAt.has(id),
    );
    doubts.push(
      length === 0
        ? 'No client sent a request.'
        : `None of ${count(length, 'request')} was carried out: each got no answer, or false.`,
    );
  }
  return conclude({
    violations,
    doubts,
    confirmed: `The ${count(total, 'request')} for ${count(byKey.size, 'key')} are linearizable.`,
  });
}

/**
 * The requests in order of invocation, without unanswered reads and without those that were answered with false. Each
 * interval is widened by the node's clock error, as the clocks of two processes may differ.
 */
function invokedRequests(history: ProtocolHistory): readonly InvokedRequest[] {
  const { requests } = history.plan;
  // Where false is a value of the register, a read that returns it has been done.
  const falseKeys = new Set(
    requests
      .filter(({ args }) => field(args, 'value') === false || field(args, 'to') === false)
      .map(({ args }) => JSON.stringify(field(args, 'key'))),
  );
  return requests
    .flatMap((request): InvokedRequest[] => {
      const node = history.nodes.get(request.node);
      const at = node?.requestedAt.get(request.id);
      if (node === undefined || at === undefined) return [];
      const error = history.clockErrors.get(node.id) ?? 0;
      const answer = node.answers.get(request.id);
      const isRead = request.name === 'read';
      const isValue = isRead && falseKeys.has(JSON.stringify(field(request.args, 'key')));
      if ((isRead && answer === undefined) || (answer?.value === false && !isValue)) return [];
      const found = answer === undefined ? undefined : { ...answer, at: answer.at + error };
      return [{ ...request, from: at - error, answer: found }];
    })
    .toSorted((a, b) => a.from - b.from);
}

/** The order of a simultaneous answer and request is unknown, so the request comes first. */
function callsOf(requests: readonly InvokedRequest[], values: Numbering): readonly RegisterCall[] {
  const moments = requests
    .flatMap(({ from, answer }, i) => [
      { at: from, turn: 0, i },
      ...(answer === undefined ? [] : [{ at: answer.at, turn: 1, i }]),
    ])
    .toSorted((a, b) => a.at - b.at || a.turn - b.turn);
  const positions = new Map(moments.map(({ i, turn }, position) => [`${i} ${turn}`, position]));
  const numberOf = (value: Json): number => values.numberOf(value);
  return requests.map(({ name, args, answer }, i) => {
    const when = { invoked: positions.get(`${i} 0`) ?? 0, returned: positions.get(`${i} 1`) };
    if (name === 'read') return { ...when, from: numberOf(answer?.value ?? null), to: undefined };
    if (name === 'write') return { ...when, from: undefined, to: numberOf(field(args, 'value')) };
    return { ...when, from: numberOf(field(args, 'from')), to: numberOf(field(args, 'to')) };
  });
}

function violationText(key: string, request: InvokedRequest | undefined): string {
  if (request === undefined) return `No order of the requests for ${key} explains their answers`;
  const { id, name, node, answer, from } = request;
  const requestText = `After ${duration(from)}, a client sent request ${id} to ${node} (${name} ${key})`;
  const answerText =
    answer === undefined
      ? ''
      : `. The answer after ${duration(answer.at)} was ${JSON.stringify(answer.value)}`;
  return `${requestText}${answerText}. No order of the requests for ${key} allows this`;
}

function field(args: Json, name: string): Json {
  return objectOf(args)?.[name] ?? null;
}
