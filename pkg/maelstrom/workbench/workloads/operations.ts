/** Building blocks for workload clients. */
import type { BigJson } from '../../json.ts';
import type { AnyBody, Body } from '../../message.ts';
import type { OperationResult, OperationProgram, WorkloadClient } from './workload.ts';

export function completeOk(value: BigJson): OperationResult {
  return { type: 'ok', value };
}

/** Runs an operation that sends one request and computes its value from the response. */
export function* singleRequest(body: Body, value: (reply: AnyBody) => BigJson): OperationProgram {
  return completeOk(value(yield body));
}

/** Builds a stateless client from one program per operation type. */
export function statelessClient(
  programs: Readonly<Record<string, (value: BigJson) => OperationProgram>>,
): () => WorkloadClient {
  return () => ({
    invoke: ({ f, value }) => {
      const program = programs[f];
      if (program === undefined) throw new RangeError(`Unknown operation: ${f}`);
      return program(value);
    },
  });
}

/** Returns a field from a response. Validation has already confirmed that the field exists. */
export function replyField(body: AnyBody, name: string): BigJson {
  return body[name] ?? null;
}
