/** Counts a node process's activities for the crashes and restarts that wait for them, as the simulator's schedule does. */
import { ActivityCounter, type NodeActivity } from '../../faults/node-actions.ts';
import type { DueKill } from '../faults/fault-runner.ts';

export class DueKills {
  /** The master replaces this list between steps. */
  due: readonly DueKill[] = [];
  readonly #counter = new ActivityCounter<number>();

  /** Returns the index of the schedule entry that kills the node right after this activity, if there is one. */
  entryAfter(activity: NodeActivity): number | undefined {
    const [first] = this.due.filter((kill) => this.#counter.count(kill.entry, kill, activity));
    return first?.entry;
  }
}
