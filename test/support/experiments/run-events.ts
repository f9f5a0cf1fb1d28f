/** Builds the events that a run sends to its observers, and checks the output lines that they produce. */
import { expect } from 'chai';
import { nodeId } from '../../../pkg/core/ids.ts';
import type { Json, JsonObject } from '../../../pkg/core/json.ts';
import type { RunEvent } from '../../../pkg/experiment/run-event.ts';
import { expectMentions, type Mention } from '../facts.ts';
import { Trace } from './records.ts';

export const joined = (id: string, count: number, of: number): RunEvent => ({
  kind: 'joined',
  id: nodeId(id),
  count,
  of,
});

export const connected = (id: string, count: number, of: number): RunEvent => ({
  kind: 'connected',
  id: nodeId(id),
  count,
  of,
});

/** Returns the startup events for a cluster: the master listens, every node joins and connects, and the run starts. */
export function startUp(of: number): RunEvent[] {
  const numbers = Array.from({ length: of }, (_, index) => index + 1);
  return [
    { kind: 'listening', ip: '127.0.0.1', port: 7000, of },
    ...numbers.map((i) => joined(`n${i}`, i, of)),
    ...numbers.map((i) => connected(`n${i}`, i, of)),
    { kind: 'running' },
  ];
}

/** Builds the event for one record from a node or the master. */
export function record(node: string, kind: string, fields: JsonObject = {}): RunEvent[] {
  return new Trace()
    .add(node, kind, fields)
    .records.map((each) => ({ kind: 'record', record: each }));
}

/** Builds the events for a round in which the given nodes hold these values. */
export function round(number: number, values: Readonly<Record<string, Json>>): RunEvent[] {
  return new Trace()
    .round(number, values)
    .records.map((each) => ({ kind: 'record', record: each }));
}

export const ending = (cause: string): RunEvent => ({ kind: 'ending', cause });

/**
 * Asserts that there's one line per expectation, in order. An expectation is either a regular expression or a list of
 * things that the line must mention.
 */
export function expectLines(
  lines: readonly string[],
  ...wanted: readonly (RegExp | readonly Mention[])[]
): void {
  expect(lines, lines.join('\n')).to.have.length(wanted.length);
  for (const [place, line] of lines.entries()) {
    const want = wanted[place] ?? [];
    if (want instanceof RegExp) expect(line).to.match(want);
    else expectMentions(line, ...want);
  }
}
