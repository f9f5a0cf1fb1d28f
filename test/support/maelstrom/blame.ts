/** Generates the failure explanation in a Maelstrom report, given the run's history and messages. */
import { expect } from 'chai';
import type { BigJson, BigJsonObject } from '../../../pkg/maelstrom/json.ts';
import { checkAvailability, checkStats } from '../../../pkg/maelstrom/workbench/results.ts';
import { checkCounter } from '../../../pkg/maelstrom/workbench/checkers/counter.ts';
import { checkEcho } from '../../../pkg/maelstrom/workbench/checkers/echo.ts';
import { checkKafka } from '../../../pkg/maelstrom/workbench/checkers/kafka.ts';
import { checkLinearizable } from '../../../pkg/maelstrom/workbench/checkers/linearizable.ts';
import { checkListAppend } from '../../../pkg/maelstrom/workbench/checkers/list-append.ts';
import { checkSetFull } from '../../../pkg/maelstrom/workbench/checkers/set-full.ts';
import { checkUniqueIds } from '../../../pkg/maelstrom/workbench/checkers/unique-ids.ts';
import type { OperationHistory } from '../../../pkg/maelstrom/workbench/history.ts';
import { blame, explanationLines } from '../../../pkg/maelstrom/workbench/report/blame.ts';
import type { CheckResult } from '../../../pkg/maelstrom/workbench/verdict.ts';
import { textMentions, type Mention } from '../facts.ts';
import type { Step } from './histories.ts';
import { journalOf, type Sent } from './journals.ts';

const CHECKERS: Readonly<Record<string, (history: OperationHistory) => CheckResult>> = {
  echo: checkEcho,
  'unique-ids': checkUniqueIds,
  broadcast: (history) => checkSetFull(history, { add: 'broadcast' }),
  'g-counter': checkCounter,
  'lin-kv': checkLinearizable,
  kafka: checkKafka,
  'txn-list-append': (history) => checkListAppend(history, { consistencyModels: ['serializable'] }),
};

/**
 * Returns the lines of the explanation.
 * @param more Result fields to add to those from the checkers.
 */
export function linesFor(
  workload: string,
  {
    history,
    messages = [],
    more = {},
  }: { history: OperationHistory; messages?: readonly Sent[]; more?: BigJsonObject },
): readonly string[] {
  const checks = {
    workload: CHECKERS[workload]?.(history) ?? { 'valid?': true },
    stats: checkStats(history),
    availability: checkAvailability(history, undefined),
  };
  const valid =
    Object.values(checks).every((check) => check['valid?'] === true) && more['error'] === undefined;
  return explanationLines(
    blame(workload, history, journalOf(messages), { ...checks, ...more, 'valid?': valid }),
  );
}

/** Asserts that at least one line mentions every item in `facts`. */
export function expectEvidence(lines: readonly string[], ...facts: readonly Mention[]): void {
  const found = lines.filter((line) => facts.every((fact) => textMentions(line, fact)));
  expect(found, `${facts.join(', ')} in:\n${lines.join('\n')}`).to.not.have.length(0);
}

/** Drops an explanation's first sentence and returns the rest, which describes how the failure happened. */
export function afterFirstSentence(text = ''): string {
  const [, ...story] = text.split(/(?<=\.) /);
  return story.join(' ');
}

/** Builds the invocation and completion of one operation on a node, at the given times in milliseconds. */
export function call(
  node: string,
  f: string,
  [from, to]: readonly [number, number],
  [asked, answered]: readonly [BigJson, BigJson],
  more: Partial<Step> = {},
): readonly Step[] {
  const process = Number(node.slice(1));
  return [
    { process, node, type: 'invoke', f, value: asked, ms: from },
    { process, node, type: 'ok', f, value: answered, ms: to, ...more },
  ];
}
