/** Uses the history's nemesis operations to determine when each fault was active. */
import type { BandRole } from '../../../report/page.ts';
import { jsonText } from '../../json.ts';
import type { OperationHistory } from '../history.ts';

export interface FaultPhase {
  /** The fault's name, such as `partition` or `kill`. */
  readonly fault: string;
  /** The nodes or links that the fault affected, as one line of JSON taken from the nemesis's history entry. */
  readonly detail: string;
  /** Nanoseconds since the start of the run. */
  readonly from: number;
  readonly until: number;
}

/** A phase starts at `start-<fault>` and lasts until `stop-<fault>` or the end of the history. */
export function faultPhasesOf(history: OperationHistory): readonly FaultPhase[] {
  const end = history.at(-1)?.time ?? 0;
  const open = new Map<string, Omit<FaultPhase, 'until'>>();
  const phases: FaultPhase[] = [];
  const close = (fault: string, until: number): void => {
    const phase = open.get(fault);
    if (phase !== undefined) phases.push({ ...phase, until });
    open.delete(fault);
  };
  for (const { process, f, value, time } of history) {
    const [, action, fault = ''] = /^(start|stop)-(.+)$/.exec(f) ?? [];
    if (process !== 'nemesis' || action === undefined) continue;
    close(fault, time);
    if (action === 'start') open.set(fault, { fault, detail: jsonText(value), from: time });
  }
  for (const fault of open.keys()) close(fault, end);
  return phases.toSorted((a, b) => a.from - b.from);
}

/** Maps each fault to the role that determines its color in figures. */
const ROLES: Readonly<Record<string, BandRole>> = {
  partition: 'partition',
  'one-way': 'partition',
  kill: 'dead',
  pause: 'pause',
  loss: 'loss',
  duplicate: 'duplicate',
};

export function bandRoleOf({ fault }: Pick<FaultPhase, 'fault'>): BandRole {
  return ROLES[fault] ?? 'partition';
}
