/** Adds an unrelated fault to a failing run. The fault can't have caused the violation, so the run must still fail. */
import { chooseOne } from './choose.ts';
import { withSettings, type Change, type Changed, type Subject } from './subject.ts';

/**
 * Faults for a bystander, which is a node that plays no part in the violation. None of them makes the node send
 * anything that it wouldn't have sent otherwise.
 */
const BYSTANDER_FAULTS = [
  { fault: 'partition' },
  { fault: 'partition', direction: 'out' },
  { fault: 'pause' },
  { fault: 'delay', ms: 3 },
  { fault: 'duplicate', share: 0.5 },
  { fault: 'crash' },
];

const LATE_FAULTS = [
  { fault: 'partition' },
  { fault: 'partition', direction: 'in' },
  { fault: 'pause' },
  { fault: 'burn' },
  { fault: 'delay', ms: 300 },
  { fault: 'duplicate', share: 1 },
  { fault: 'loss', share: 0.9 },
];

export const disturbBystander: Change = (subject, random, { bystander, check }) => {
  if (bystander === undefined) return undefined;
  const fault = { ...chooseOne(random, BYSTANDER_FAULTS), nodes: [bystander] };
  const atMs = 5 + random.integer(40);
  if (fault.fault === 'crash') return schedule(allowCrash(subject), { ...fault, atMs });
  // Always heal the fault if the failing check is `termination`. Murmuration can't tell which nodes the others are
  // waiting for, so it would blame a permanent fault instead of the protocol. Never heal it in a membership experiment,
  // because a node that recovers can spread its false suspicions.
  const isMembership = subject.experiment.protocol === undefined;
  const heals = check === 'termination' || (!isMembership && random.chance(0.5));
  return schedule(subject, { ...fault, atMs, ...(heals && { forMs: 10 + random.integer(150) }) });
};

export const addLateFault: Change = (subject, random, { checker, violatedByMs }) => {
  // Skip model checking cases. The checker ignores fault times, so it could inject the fault before the violation.
  if (checker === 'explore' || violatedByMs === undefined) return undefined;
  return schedule(subject, {
    ...chooseOne(random, LATE_FAULTS),
    nodes: [chooseOne(random, ['n1', 'n2'])],
    atMs: violatedByMs + random.integer(40),
    forMs: chooseOne(random, [5, 50, 2000]),
  });
};

export const crashAfterViolation: Change = (subject, _, { lastSend }) => {
  if (lastSend === undefined) return undefined;
  const { experiment } = allowCrash(subject);
  return {
    ...subject,
    experiment: withSettings(experiment, { 'faults.plan': [lastSend] }),
    description: `crashed ${lastSend.node} after send ${lastSend.afterSends}`,
  };
};

/**
 * Adds a fault to the end of the schedule. Each fault's random stream depends on its position, so appending leaves the
 * existing faults unchanged.
 */
function schedule(subject: Subject, fault: object): Changed {
  const faults = [...(subject.experiment.faults?.schedule ?? []), fault];
  return {
    ...subject,
    experiment: withSettings(subject.experiment, { 'faults.schedule': faults }),
    description: `added the fault ${JSON.stringify(fault)}`,
  };
}

function allowCrash(subject: Subject): Subject {
  const { experiment } = subject;
  if (experiment.protocol === undefined) return subject;
  const f = (experiment.protocol.f ?? 0) + 1;
  return { ...subject, experiment: withSettings(experiment, { 'protocol.f': f }) };
}
