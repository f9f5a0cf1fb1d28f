/** Building blocks for the clients of workloads. */
import type { Json } from '../../json.ts';
import type { AnyBody, Body } from '../../message.ts';
import type { OperationResult, OperationProgram, WorkloadClient } from './workload.ts';

export function completeOk(value: Json): OperationResult {
  return { type: 'ok', value };
}

/** An operation with one request, whose reply determines the value. */
export function* singleRequest(body: Body, value: (reply: AnyBody) => Json): OperationProgram {
  return completeOk(value(yield body));
}

/** A client without state: one program for each kind of operation. */
export function statelessClient(
  programs: Readonly<Record<string, (value: Json) => OperationProgram>>,
): () => WorkloadClient {
  return () => ({
    invoke: ({ f, value }) => {
      const program = programs[f];
      if (program === undefined) throw new RangeError(`no such operation: ${f}`);
      return program(value);
    },
  });
}

/** A field of a reply, which was already checked to exist. */
export function replyField(body: AnyBody, name: string): Json {
  return body[name] ?? null;
}
