/**
 * Faults that a user injects into a live run from its page, such as `{"fault": "pause", "nodes": ["n1"]}`: how a
 * request is parsed and applied, and how the faults are added to the experiment afterwards.
 */
import { LabError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { pathText } from '../experiment/schema/problem.ts';
import { validate } from '../config/validate.ts';
import type { ExperimentConfig } from '../experiment/experiment.ts';
import type { ScheduledAction, ScheduledFault } from '../faults/schedule.ts';
import type { FaultControl } from './fault-runner.ts';
import { asRecord } from '../wire/schema.ts';

/** The faults that a page offers; `restart` kills nodes until they are healed. */
const ACTIONS: Readonly<Record<string, ScheduledAction>> = {
  crash: { kind: 'crash' },
  restart: { kind: 'restart' },
  pause: { kind: 'pause' },
  partition: { kind: 'partition', direction: 'both' },
};

type FaultRequest =
  { readonly action: ScheduledAction; readonly nodes: readonly NodeId[] } | 'heal';

/** @throws {RangeError | ShapeError} when the body is not a valid request. */
export function parseFaultRequest(body: unknown, ids: readonly NodeId[]): FaultRequest {
  const { fault, nodes } = asRecord(body, 'order');
  if (fault === 'heal') return 'heal';
  const action = typeof fault === 'string' && Object.hasOwn(ACTIONS, fault) && ACTIONS[fault];
  if (typeof action !== 'object') {
    throw new RangeError(`fault: expected heal, ${Object.keys(ACTIONS).join(', ')}`);
  }
  const named = Array.isArray(nodes) ? ids.filter((id) => nodes.includes(id)) : [];
  if (named.length === 0) throw new RangeError('nodes: expected at least one node of this run');
  return { action, nodes: named };
}

export function applyFaultRequest(request: FaultRequest, faults: FaultControl): void {
  if (request === 'heal') faults.heal();
  else faults.inject(request.action, request.nodes);
}

/**
 * Adds the injected faults to the schedule, so that the run can be repeated. If necessary, it permits what
 * validation would otherwise reject: more faulty nodes than `f`, or a violated assumption of the model, which the
 * result then reports.
 * @param config With all random choices resolved.
 * @throws {LabError} `ERR_INJECTED` when no such experiment is valid: the run cannot be repeated.
 */
export function withInjectedFaults(
  config: ExperimentConfig,
  injected: readonly ScheduledFault[],
): ExperimentConfig {
  const schedule = [...config.faults.schedule, ...injected.map(scheduleEntryOf)];
  const data = { ...config, faults: { ...config.faults, schedule } };
  const attempts = [data, withPermissions(data, 'faults'), withPermissions(data, 'all')].map(
    validate,
  );
  const experiment = attempts.find((attempt) => attempt.experiment !== undefined)?.experiment;
  if (experiment !== undefined) return { ...experiment, name: config.name };
  const problems = attempts[0]?.problems ?? [];
  const text = problems.map(({ path, message }) => `${pathText(path)}: ${message}`).join('; ');
  throw new LabError('ERR_INJECTED', `the faults that were added cannot be repeated: ${text}`);
}

/** An entry of `faults.schedule`. Times are rounded to a tenth of a millisecond. */
function scheduleEntryOf({ action, nodes, when, forMs }: ScheduledFault): object {
  const { kind, ...details } = action;
  const atMs = when.kind === 'time' ? roundToTenth(when.ms) : 0;
  // A node that was never restarted has crashed.
  const isCrash = kind === 'restart' && forMs === undefined;
  return {
    fault: isCrash ? 'crash' : kind,
    nodes,
    atMs,
    ...details,
    ...(forMs === undefined ? {} : { forMs: Math.max(0.1, roundToTenth(forMs)) }),
  };
}

const roundToTenth = (ms: number): number => Math.round(ms * 10) / 10;

/** Allows more than `f` faults and, with `all`, runs outside the model, as far as the kind has these settings. */
function withPermissions(
  config: { readonly experiment: string; readonly faults: object },
  what: 'faults' | 'all',
): object {
  const { experiment, faults } = config;
  const section = asRecord({ ...config }, 'experiment')[experiment];
  const labels = what === 'all' && typeof section === 'object' && section !== null;
  return {
    ...config,
    ...(labels && 'outsideModel' in section
      ? { [experiment]: { ...section, outsideModel: 'label' } }
      : {}),
    faults: { ...faults, ...('allowOverBudget' in faults ? { allowOverBudget: true } : {}) },
  };
}
