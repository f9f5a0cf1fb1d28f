/** The check `termination` of a user's protocol: surviving nodes decide, or answer their requests in time. */
import { duration } from '../../../checkers/rounding.ts';
import { conclude, type Outcome } from '../../../checkers/check.ts';
import { count, names } from '../../../checkers/wording.ts';
import type { PlannedRequest } from '../../../protocol/plan.ts';
import type { ProtocolHistory } from './history.ts';

/** Checks `protocol.answerMs` if it is set; otherwise that the run lasted `forMs`, or that all nodes finished. */
export function checkProtocolTermination(history: ProtocolHistory): Outcome {
  const { honest, plan, incompleteReason } = history;
  if (plan.answerMs !== undefined) return checkAnswers(history, plan.answerMs);
  if (plan.forMs !== undefined) {
    const doubts = incompleteReason === undefined ? [] : [incompleteReason];
    return conclude({
      violations: [],
      doubts,
      confirmed: `The protocol ran for the planned ${duration(plan.forMs)}.`,
    });
  }
  const living = honest.filter(({ dead }) => !dead);
  if (plan.until === 'decided') {
    const late = living.filter(({ decisions }) => decisions.length === 0).map(({ id }) => id);
    const decided = honest.filter(({ decisions }) => decisions.length > 0).length;
    const unfinished = late.length === 0 ? [] : [`${names(late)} did not decide`];
    return terminationOutcome(
      history,
      unfinished,
      decided === living.length && decided > 1
        ? `All ${decided} surviving nodes decided.`
        : `${count(decided, 'node')} decided.`,
    );
  }
  const unfinished = living.flatMap(({ id, answers }) =>
    plan.requests
      .filter((request) => request.node === id && !answers.has(request.id))
      .filter((request) => !isLost(history, request))
      .map((request) => `${id} did not answer request ${request.id} (${request.name})`),
  );
  if (plan.requests.length === 0) {
    return {
      verdict: 'unknown',
      detail: 'No client sent a request: the experiment has no protocol.requests.',
    };
  }
  const answered = honest.reduce((sum, { answers }) => sum + answers.size, 0);
  return terminationOutcome(
    history,
    unfinished,
    answered === 1 ? 'The request was answered.' : `All ${answered} requests were answered.`,
  );
}

/** Bounded liveness: every request is answered within `answerMs` of its arrival or of the last fault. */
function checkAnswers(history: ProtocolHistory, answerMs: number): Outcome {
  const { honest, plan, turns, endedAt, incompleteReason } = history;
  const lastFaultAt = Math.max(0, ...turns.map(({ at }) => at));
  const waits: number[] = [];
  const late: string[] = [];
  let lost = 0;
  for (const { id, dead, requestedAt, answers } of honest) {
    if (dead) continue;
    for (const request of plan.requests) {
      const from = requestedAt.get(request.id);
      if (request.node !== id || from === undefined) continue;
      const answeredAt = answers.get(request.id)?.at;
      if (answeredAt === undefined && isLost(history, request)) {
        lost += 1;
        continue;
      }
      const waited = (answeredAt ?? endedAt) - Math.max(from, lastFaultAt);
      if (answeredAt !== undefined) waits.push(Math.max(0, waited));
      if (waited <= answerMs) continue;
      const since = lastFaultAt > from ? ' after the last fault had ended' : '';
      late.push(
        `${id} did not answer request ${request.id} (${request.name}) within ${duration(answerMs)}${since}`,
      );
    }
  }
  const lostText =
    lost === 0
      ? ''
      : ` ${count(lost, 'request')} ${lost === 1 ? 'was' : 'were'} lost when nodes crashed.`;
  return terminationOutcome(
    history,
    late,
    `${count(waits.length, 'request')} ${waits.length === 1 ? 'was' : 'were'} answered, the slowest after ${duration(Math.max(0, ...waits))}.${lostText}`,
    incompleteReason,
  );
}

/** Whether a restart lost the request: its node died before answering, or was down when the client sent it. */
function isLost(history: ProtocolHistory, { id, node, atMs }: PlannedRequest): boolean {
  const { requestedAt, resumedAt = [] } = history.nodes.get(node) ?? {};
  const at = requestedAt?.get(id) ?? atMs;
  return resumedAt.some((since) => at < since);
}

/**
 * Turns unfinished work into an outcome. In virtual time it is a violation, because the run ended only when nothing
 * more could happen, or far later than anything takes. The excuses are an error in the user's code, a fault that never
 * healed, more than f faulty nodes, and over TCP a slow machine.
 */
function terminationOutcome(
  history: ProtocolHistory,
  unfinished: readonly string[],
  confirmed: string,
  doubt?: string,
): Outcome {
  const { isSimulated, dead, plan, scheduled, turns, honest, incompleteReason } = history;
  const lasting = scheduled.filter(({ kind }) => kind !== 'crash').length;
  const healed = turns.filter(({ turn }) => turn === 'heal').length;
  const excuses = [
    ...(honest.some(({ threw }) => threw !== undefined) ? ['your code threw an error'] : []),
    ...(lasting > healed ? ['a planned fault lasted until the end'] : []),
    ...(dead.length + plan.liars.length > plan.f
      ? ['more nodes failed than protocol.f allows']
      : []),
    ...(isSimulated
      ? []
      : ['over TCP, a slow machine can cause it. To find out, add --engine sim']),
  ];
  const [excuse] = excuses;
  const cutText = incompleteReason === undefined ? '' : `: ${incompleteReason}`;
  return conclude({
    violations: unfinished.map((text) => `${text}${cutText}`),
    doubts: doubt === undefined ? [] : [doubt],
    excuse,
    confirmed,
  });
}
