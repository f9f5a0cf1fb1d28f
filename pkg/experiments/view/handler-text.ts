/** Describes the output of a user's handlers for all views of a run. */
import type { TraceRecord } from '../../trace/record.ts';

/** Describes a `log` or `threw` record of user code; undefined for other records. */
export function handlerText({ kind, node, text, where }: TraceRecord): string | undefined {
  const words = typeof text === 'string' ? `: ${text}` : '';
  if (kind === 'log') return words === '' ? undefined : `${node}${words}`;
  if (kind !== 'threw') return undefined;
  return `${node}: your code threw an error${typeof where === 'string' ? ` at ${where}` : ''}${words}`;
}
