/** The check `termination` of a user's protocol: surviving nodes decide, or answer their requests in time. */
import { duration } from '../../../core/rounding.ts';
import {
  conclude,
  type Outcome,
  splitByExcuse,
  type ViolationMoment,
} from '../../../checkers/check.ts';
import { count, names } from '../../../core/wording.ts';
import type { PlannedRequest } from '../../../user-code/plan.ts';
import type { ProtocolHistory } from './history.ts';
import { postponedDeadline } from '../../../trace/spans.ts';
import { requestText } from '../requests.ts';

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
    const unfinished =
      late.length === 0
        ? []
        : [
            {
              what: `${names(late)} did not decide`,
              due: Infinity,
              moment: { at: history.timeline.endMs, node: late[0] ?? '' },
            },
          ];
    const isAll = decided === living.length && decided > 1;
    return terminationOutcome(history, unfinished, {
      confirmed: isAll
        ? `All ${decided} surviving nodes decided.`
        : `${count(decided, 'node')} decided.`,
    });
  }
  if (plan.requests.length === 0) {
    return {
      verdict: 'unknown',
      detail: 'No client sent a request: the experiment has no protocol.requests.',
    };
  }
  const requests = requestsOf(history);
  const unfinished = requests
    .filter(({ answeredAt, lostAt }) => answeredAt === undefined && lostAt === undefined)
    .map((request) => ({
      what: `${request.node} never answered request ${request.id} (${requestText(request)})`,
      moment: { at: request.receivedAt ?? request.atMs, node: request.node },
      due: Infinity,
    }));
  return terminationOutcome(history, unfinished, {
    confirmed: `${answeredText(requests)}.${lostText(requests)}`,
  });
}

/** What became of a request to an honest node. Times are absent for what did not happen. */
interface RequestFate extends PlannedRequest {
  readonly receivedAt: number | undefined;
  readonly answeredAt: number | undefined;
  /** When its node died without having answered it. */
  readonly lostAt: number | undefined;
}

function requestsOf({ honest, plan, timeline }: ProtocolHistory): readonly RequestFate[] {
  return honest.flatMap(({ id: node, requestedAt, answers, resumedAt }) => {
    const deaths = timeline.deaths.filter(({ id }) => id === node);
    return plan.requests
      .filter((request) => request.node === node)
      .map((request) => {
        const [receivedAt, answeredAt] = [requestedAt.get(request.id), answers.get(request.id)?.at];
        // A request that was sent while its node was down never arrives.
        const death =
          receivedAt === undefined
            ? deaths.find(({ to }) => to === Infinity || request.atMs < resumedAt)
            : deaths.find(({ from }) => from >= receivedAt);
        return {
          ...request,
          receivedAt,
          answeredAt,
          lostAt: answeredAt === undefined ? death?.from : undefined,
        };
      });
  });
}

/** `All 3 requests were answered`, `2 of 3 requests were answered` */
function answeredText(requests: readonly RequestFate[]): string {
  const { length } = requests.filter(({ answeredAt }) => answeredAt !== undefined);
  if (length < requests.length)
    return `${length} of ${count(requests.length, 'request')} ${length === 1 ? 'was' : 'were'} answered`;
  return length === 1 ? 'The request was answered' : `All ${length} requests were answered`;
}

function lostText(requests: readonly RequestFate[]): string {
  const { length } = requests.filter(({ lostAt }) => lostAt !== undefined);
  return length === 0
    ? ''
    : ` ${count(length, 'request')} ${length === 1 ? 'was' : 'were'} lost when nodes crashed.`;
}

/**
 * Bounded liveness: every request is answered within `answerMs` of its arrival. A fault that begins before this time is
 * over starts it again when it heals or, if it never does, when it begins.
 */
function checkAnswers(history: ProtocolHistory, answerMs: number): Outcome {
  const { timeline, incompleteReason } = history;
  const delays = timeline.disturbances.map(({ from, to }) => ({
    from,
    to: (to === Infinity ? from : to) + answerMs,
  }));
  const endedAt = timeline.end === undefined ? Infinity : timeline.endMs;
  const requests = requestsOf(history);
  const late: Unfinished[] = [];
  let [slowest, open] = [0, 0];
  for (const { node, id, name, args, receivedAt, answeredAt, lostAt } of requests) {
    if (receivedAt === undefined) continue;
    const due = postponedDeadline(receivedAt + answerMs, delays);
    if (answeredAt !== undefined) slowest = Math.max(slowest, answeredAt - receivedAt);
    if ((answeredAt ?? lostAt ?? endedAt) > due) {
      const since = due > receivedAt + answerMs ? ' after the last fault had begun or ended' : '';
      const took = answeredAt === undefined ? '' : `; it took ${duration(answeredAt - receivedAt)}`;
      late.push({
        what: `${node} did not answer request ${id} (${requestText({ name, args })}) within ${duration(answerMs)}${since}${took}`,
        moment: { at: receivedAt, node },
        due,
      });
    } else if (answeredAt === undefined && lostAt === undefined) {
      open += 1;
    }
  }
  const paused = timeline.pausedForGood.filter((id) =>
    requests.some(
      ({ node, receivedAt, atMs }) => node === id && receivedAt === undefined && atMs <= endedAt,
    ),
  );
  const isAnswered = requests.some(({ answeredAt }) => answeredAt !== undefined);
  const time = `, the slowest after ${duration(slowest)}${slowest > answerMs ? ', as faults came in between' : ''}`;
  const openText =
    open === 0
      ? ''
      : ` The run ended before ${count(open, 'request')} ${open === 1 ? 'was' : 'were'} due.`;
  return terminationOutcome(history, late, {
    confirmed: `${answeredText(requests)}${isAnswered ? time : ''}.${lostText(requests)}${openText}`,
    doubts: [
      ...(incompleteReason === undefined ? [] : [incompleteReason]),
      ...(paused.length === 0
        ? []
        : [`${names(paused)} stayed paused, and did not receive all requests`]),
      ...(open > 0 && !isAnswered ? [`No request was answered.${openText}`] : []),
    ],
  });
}

/** Work that was not done in time. */
interface Unfinished {
  readonly what: string;
  /** Faults that began later cannot have delayed it. */
  readonly due: number;
  /** When the node was asked, or the end of the run. */
  readonly moment: ViolationMoment;
}

/**
 * Turns unfinished work into an outcome. In virtual time it is a violation, because the run ended only when nothing
 * more could happen, or far later than anything takes.
 */
function terminationOutcome(
  history: ProtocolHistory,
  unfinished: readonly Unfinished[],
  { confirmed, doubts = [] }: { readonly confirmed: string; readonly doubts?: readonly string[] },
): Outcome {
  const { incompleteReason } = history;
  const cutText = incompleteReason === undefined ? '' : `: ${incompleteReason}`;
  const found = splitByExcuse(
    unfinished.map(({ what, due }) => ({
      what: `${what}${cutText}`,
      excuse: excuseOf(history, due),
    })),
  );
  const first = unfinished.find(({ due }) => excuseOf(history, due) === undefined);
  return {
    ...conclude({ violations: found.violations, doubts: [...found.doubts, ...doubts], confirmed }),
    ...(first && { moment: first.moment }),
  };
}

/** Why work that was due at this time may be unfinished through no fault of the protocol. */
function excuseOf(
  { isSimulated, plan, honest, timeline }: ProtocolHistory,
  due: number,
): string | undefined {
  const lasting = timeline.disturbances.filter(({ from, to }) => from <= due && to === Infinity);
  const dead = lasting.filter(({ kind }) => kind === 'dead').flatMap(({ nodes }) => nodes);
  const isRestarting = timeline.scheduled.some(
    ({ action, from, to }) => action.kind === 'restart' && from <= due && to === Infinity,
  );
  if (honest.some(({ threw }) => threw !== undefined)) return 'your code threw an error';
  if (isRestarting || lasting.some(({ kind }) => kind !== 'dead'))
    return 'a planned fault lasted until the end';
  if (new Set([...dead, ...plan.liars]).size > plan.f)
    return 'more nodes failed than protocol.f allows';
  const hadRestart = timeline.scheduled.some(
    ({ action, from }) => action.kind === 'restart' && from <= due,
  );
  const cause = hadRestart ? 'the time that a restarted node takes to boot' : 'a slow machine';
  return isSimulated ? undefined : `over TCP, ${cause} can cause it. To find out, add --engine sim`;
}
