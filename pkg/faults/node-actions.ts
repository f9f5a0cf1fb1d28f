/**
 * The actions after which a node can crash in the middle of a step. Both engines and the model checker use this list,
 * and `test/fixtures/fault-model/probes.mjs` needs a probe for each entry.
 */
import type { Effect } from '../core/process.ts';

/** What a node can't take back. An `emit` isn't an action, because it often only feeds a check. */
export type NodeAction = 'send' | 'save' | 'answer' | 'decide';

export function nodeActionOf(effect: Effect<unknown>): NodeAction | undefined {
  if (effect.kind === 'send') return 'send';
  if (effect.kind !== 'emit') return undefined;
  const { kind } = effect.fact;
  return kind === 'save' || kind === 'answer' || kind === 'decide' ? kind : undefined;
}

/**
 * What a crash or restart can wait for. `turn` is a send whose kind differs from that of the node's previous message,
 * `action` is any action, and `start` is the point just before the first action of a process's first step.
 */
export const NODE_ACTIVITIES = [
  'send',
  'turn',
  'save',
  'answer',
  'decide',
  'action',
  'start',
] as const;

/** Adds `emit`, for splits. An `emit` from any node triggers a fault, even from an untargeted node. */
export type NodeActivity = (typeof NODE_ACTIVITIES)[number] | 'emit';

/** The part of a trigger that waits for a node. */
export interface ActivityWait {
  readonly after?: NodeActivity | undefined;
  /** How many times the activity has to happen. Default: once. */
  readonly times?: number | undefined;
}

/** Counts activities for the crashes and restarts that are waiting for them. */
export class ActivityCounter<Key> {
  readonly #seen = new Map<Key, number>();

  /** Returns whether the activity completes this wait. */
  count(key: Key, { after, times = 1 }: ActivityWait, activity: NodeActivity): boolean {
    const isAwaited =
      after === activity ||
      (after === 'send' && activity === 'turn') ||
      (after === 'action' && activity !== 'start' && activity !== 'emit');
    if (!isAwaited) return false;
    const seen = 1 + (this.#seen.get(key) ?? 0);
    this.#seen.set(key, seen);
    return seen >= times;
  }
}
