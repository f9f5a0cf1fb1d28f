/** Shorthand for building Maelstrom operation histories. */
import type { BigJson } from '../../../pkg/maelstrom/json.ts';
import type {
  OperationHistory,
  Op,
  OpType,
  ProcessId,
} from '../../../pkg/maelstrom/workbench/history.ts';

/** One entry in a history. Entries are 1 ms apart unless `ms` sets the time. */
export interface Step {
  readonly process: ProcessId;
  readonly type: OpType;
  readonly f: string;
  readonly value?: BigJson;
  readonly ms?: number;
  readonly error?: BigJson;
  readonly final?: true;
  readonly node?: string;
}

export function historyOf(steps: readonly Step[]): OperationHistory {
  return steps.map(({ ms, value, ...step }, index): Op => ({
    ...step,
    index,
    value: value ?? null,
    time: (ms ?? index) * 1e6,
  }));
}

/** Builds sequential operations, each of which completes before the next is invoked. */
export function sequence(
  calls: readonly (readonly [process: number, f: string, asked: BigJson, answered?: BigJson])[],
): readonly Step[] {
  return calls.flatMap(([process, f, asked, answered]): Step[] => [
    { process, type: 'invoke', f, value: asked },
    { process, type: 'ok', f, value: answered ?? asked },
  ]);
}
