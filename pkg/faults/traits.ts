/**
 * What each kind of fault does. Checks, deadlines, and validation ask these functions instead of listing kinds, so the
 * compiler makes a new kind answer each question once.
 */
import type { LinkAction, ScheduledAction } from './schedule.ts';

/** The maximum delay for a reordered message, in ms. */
export const REORDER_MS = 20;

/** The name of a fault in `faults.schedule`. The engines run a `split` as a `partition`. */
export type FaultType = ScheduledAction['kind'] | 'split';

const LINK_CATEGORIES = ['partition', 'cut', 'loss', 'duplicate', 'reorder', 'delay'] as const;

/** How a link fault is shown, and how it extends deadlines. Several kinds can share a category. */
export type LinkCategory = (typeof LINK_CATEGORIES)[number];

/** What each kind does to a process, or its category if it affects links. Nodes read `planned` faults from the plan. */
const EFFECTS = {
  crash: 'kills',
  restart: 'kills',
  pause: 'stalls',
  burn: 'stalls',
  partition: 'partition',
  split: 'partition',
  cut: 'cut',
  loss: 'loss',
  duplicate: 'duplicate',
  reorder: 'reorder',
  delay: 'delay',
  hold: 'delay',
  clock: 'planned',
  twins: 'planned',
  join: 'starts',
} as const satisfies {
  readonly [Type in FaultType]: Type extends LinkAction['kind'] | 'split'
    ? LinkCategory
    : 'kills' | 'starts' | 'stalls' | 'planned';
};

export function isFaultType(name: unknown): name is FaultType {
  return typeof name === 'string' && Object.hasOwn(EFFECTS, name);
}

export const ACTION_KINDS: readonly ScheduledAction['kind'][] = Object.keys(EFFECTS)
  .filter(isFaultType)
  .filter((type) => type !== 'split');

export function effectOf<Type extends FaultType>(type: Type): (typeof EFFECTS)[Type] {
  return EFFECTS[type];
}

/** Whether a fault kills its nodes, permanently or until a restart. Such nodes count against f. */
export function isKilling(type: FaultType): type is 'crash' | 'restart' {
  return EFFECTS[type] === 'kills';
}

/** Whether a fault keeps a live process from running. */
export function isStall(type: FaultType): type is 'pause' | 'burn' {
  return EFFECTS[type] === 'stalls';
}

export function isLinkType(kind: ScheduledAction['kind']): kind is LinkAction['kind'] {
  return LINK_CATEGORIES.some((category) => category === EFFECTS[kind]);
}

export function isLinkAction(action: ScheduledAction): action is LinkAction {
  return isLinkType(action.kind);
}

/** Whether this kind of fault can lose messages. A restart loses those sent to the old process. A pause loses none. */
export function isLossy(type: FaultType): boolean {
  return type === 'restart' || ['partition', 'cut', 'loss'].includes(EFFECTS[type]);
}

/** Whether a link fault has zero magnitude, such as 0% loss. */
export function isEmpty(action: LinkAction): boolean {
  if ('share' in action) return action.share === 0;
  return 'ms' in action ? action.ms === 0 : 'edges' in action && action.edges === 0;
}

export function losesMessages(action: ScheduledAction): boolean {
  return isLossy(action.kind) && !(isLinkAction(action) && isEmpty(action));
}

/** Whether an action isolates nodes until the end of the run, which is as bad as a crash. */
export function cutsOffPermanently(action: ScheduledAction, forMs: number | undefined): boolean {
  return forMs === undefined && (action.kind === 'pause' || losesMessages(action));
}

/** The most that a link fault does to a message that it affects. */
export interface LinkQuality {
  /** The fraction of messages that are lost. */
  readonly loss: number;
  /** The maximum extra delay. */
  readonly delayMs: number;
}

const UNHARMED: LinkQuality = { loss: 0, delayMs: 0 };

export function qualityUnder(action: ScheduledAction): LinkQuality {
  if (!isLinkAction(action) || isEmpty(action)) return UNHARMED;
  switch (action.kind) {
    case 'partition':
    case 'cut':
      return { loss: 1, delayMs: 0 };
    case 'loss':
      return { loss: action.share, delayMs: 0 };
    case 'delay':
      return { loss: 0, delayMs: action.ms };
    case 'reorder':
      return { loss: 0, delayMs: REORDER_MS };
    // A hold delays messages until it ends, so its own duration covers that.
    case 'hold':
    case 'duplicate':
      return UNHARMED;
  }
}

/** Whether no message gets through the links that the action affects. */
export function dropsEverything(action: ScheduledAction): action is LinkAction {
  return qualityUnder(action).loss === 1;
}

/** Whether a fault happens once and for all, so that there's nothing to heal. */
export function isInstant(fault: unknown): boolean {
  return fault === 'crash' || fault === 'join';
}
