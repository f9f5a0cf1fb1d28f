/** Building blocks for the clients of workloads. */
import type { BigJson } from '../../json.ts';
import type { AnyBody, Body } from '../../message.ts';
import type { OperationResult, OperationProgram, WorkloadClient } from './workload.ts';

export function completeOk(value: BigJson): OperationResult {
  return { type: 'ok', value };
}

/** An operation with one request, whose reply determines the value. */
export function* singleRequest(body: Body, value: (reply: AnyBody) => BigJson): OperationProgram {
  return completeOk(value(yield body));
}

/** A client without state: one program for each kind of operation. */
export function statelessClient(
  programs: Readonly<Record<string, (value: BigJson) => OperationProgram>>,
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
export function replyField(body: AnyBody, name: string): BigJson {
  return body[name] ?? null;
}
