/** The built-in checks for every protocol, in display order. The checks that the user defines are in `user-checks.ts`. */
import { failuresText, exceededBudget } from '../../../checkers/failure-text.ts';
import { checkAccounting } from '../../../checkers/accounting.ts';
import {
  findingsOf,
  type Check,
  conclude,
  type Judgement,
  type Outcome,
  judgementOf,
  notChecked,
} from '../../../checkers/check.ts';
import { count, names } from '../../../core/wording.ts';
import type { ProtocolPlan } from '../../../user-code/plan.ts';
import type { ProtocolHistory } from './history.ts';
import { checkHandlers } from '../../../experiment/user-code/errors.ts';
import { checkRequestsLinearizable } from './linearizable.ts';
import { userFindings } from './user-checks.ts';
import { checkProtocolTermination } from './termination.ts';

/** A check that may apply only to some plans. */
interface ProtocolCheck extends Check<ProtocolHistory> {
  readonly appliesTo?: (plan: ProtocolPlan) => boolean;
}

/** A search needs only one run that passes this check. */
export const LIES = 'lies';
export const NO_ERRORS = 'no-errors';

export const PROTOCOL_CHECKS: readonly ProtocolCheck[] = [
  {
    name: NO_ERRORS,
    doc: 'your code must not throw an error or run forever',
    check: checkErrors,
    final: true,
  },
  {
    name: 'determinism',
    doc: 'the same events must always lead to the same answers',
    check: checkDeterminism,
    final: true,
  },
  {
    name: 'termination',
    doc: 'every surviving node must decide, or answer its requests',
    check: checkProtocolTermination,
  },
  { name: 'crash-budget', doc: 'at most f nodes may crash or lie', check: checkBudget },
  {
    name: LIES,
    doc: 'every lying node must send at least one message that no honest node would have sent',
    appliesTo: ({ liars }) => liars.length > 0,
    check: checkLies,
  },
  {
    name: 'accounting',
    doc: 'every message must be accounted for: it arrived, was lost in a crash, or was dropped by a planned fault',
    check: checkAccounting,
  },
  {
    name: 'linearizable',
    doc: 'reads and writes must behave as if they happened one after the other (linearizability)',
    appliesTo: ({ asksRegisters }) => asksRegisters,
    check: checkRequestsLinearizable,
    final: true,
  },
];

/** Judges a run by the built-in checks that apply to it, and by the user's checks. */
export function judgeProtocol(history: ProtocolHistory): Judgement {
  const { plan } = history;
  const applicable = PROTOCOL_CHECKS.filter(({ appliesTo }) => appliesTo?.(plan) ?? true);
  const checks = [...findingsOf(applicable, history), ...userFindings(history)];
  return judgementOf(checks, history);
}

function checkErrors({ honest, liars, incompleteReason }: ProtocolHistory): Outcome {
  // A liar that the user wrote may throw as well.
  return checkHandlers(
    [...honest, ...liars.filter(({ threw }) => threw !== undefined)],
    incompleteReason,
  );
}

function checkDeterminism({ honest, plan, isSimulated }: ProtocolHistory): Outcome {
  const reason = plan.twice
    ? plan.program !== undefined && !isSimulated && 'programs are only compared in the simulator'
    : 'protocol.twice is false';
  if (reason !== false) return notChecked(`${reason}.`);
  return conclude({
    violations: honest.flatMap(({ id, differs }) => {
      if (differs === undefined) return [];
      const { on, once, again } = differs;
      return [
        `${id} ran twice with the same events, and acted differently on ${on}: first ${once}, then ${again}. ` +
          'Your code depends on something else, such as the time, a random number or a global variable.',
      ];
    }),
    doubts: [],
    confirmed: 'Each node ran twice with the same events, and always did the same.',
  });
}

function checkBudget(history: ProtocolHistory): Outcome {
  const { dead, plan, liars } = history;
  const faulty = dead.length + plan.liars.length;
  const lied = liars.length - truthfulLiars(liars).length;
  const who = lied === 0 ? [] : plan.liars;
  const text = `${failuresText(history, who)}; ${plan.f === 0 ? 'no node' : `up to ${count(plan.f, 'node')}`} may fail for good.`;
  const unplanned = dead.some(({ diedUnplanned }) => diedUnplanned);
  const doubts = faulty > plan.f && unplanned ? [text] : [];
  // Over TCP, a node whose restart has begun may still be booting at the end.
  const booting = dead.filter(({ id }) => {
    const last = history.timeline.scheduled.findLast(
      ({ action, nodes }) =>
        (action.kind === 'restart' || action.kind === 'crash') && nodes.includes(id),
    );
    return last?.action.kind === 'restart' && last.to !== Infinity;
  });
  if (faulty > plan.f && faulty - booting.length <= plan.f && !unplanned)
    return notChecked(`the run ended while ${names(booting.map(({ id }) => id))} had yet to boot.`);
  if (faulty > plan.f && !unplanned) return exceededBudget(text);
  return conclude({ violations: [], doubts, confirmed: text });
}

/** If no node actually lied, tolerance of lies was not tested. */
function checkLies({ liars, plan, incompleteReason }: ProtocolHistory): Outcome {
  const truthful = truthfulLiars(liars).map(({ id }) => id);
  const unknown = liars.filter(({ view }) => view['lies'] === undefined).map(({ id }) => id);
  const lies = liars.reduce((sum, { view }) => sum + Number(view['lies'] ?? 0), 0);
  return conclude({
    violations: [],
    doubts: [
      ...(truthful.length === 0
        ? []
        : [
            `${names(truthful)} never lied, so this run tested nothing. Choose another faults.liars.strategy than ${plan.liarStrategy}.`,
          ]),
      ...(unknown.length === 0
        ? []
        : [incompleteReason ?? `The trace does not say whether ${names(unknown)} lied.`]),
    ],
    confirmed: `${names(liars.map(({ id }) => id))} lied ${count(lies, 'time')}.`,
  });
}

/** The liars that sent only what honest nodes would have sent. */
function truthfulLiars(liars: ProtocolHistory['liars']): ProtocolHistory['liars'] {
  return liars.filter(({ view }) => view['lies'] === 0);
}
