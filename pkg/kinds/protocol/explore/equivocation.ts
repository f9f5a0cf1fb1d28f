/** Tells whether a search with twins tested equivocation. */
import { getOrInsert } from '../../../core/maps.ts';
import { type LocalOutcome, type LocalStateSpace } from './nodes.ts';
import { START } from '../../../sim/explore/messages.ts';
import type { Actor } from './twins.ts';
import type { Twin } from '../../../faults/twin-splits.ts';
import { valueAt } from '../../../experiment/schema/problem.ts';

/** A copy that loops can reach a state after any number of messages, so we keep only this many counts. */
const COUNTS_MAX = 8;

/** Notices whether two copies can ever say different things at the same point. If not, they can only omit messages. */
export class EquivocationWatch {
  #hasSeenOtherBody = false;
  /** The two copies of each node that has taken a step. */
  readonly #copies = new Map<string, number[]>();
  readonly #nodes: LocalStateSpace;
  /** For each local state, how many messages a copy can have sent on its way there. */
  readonly #sent = new Map<number, Set<number>>();
  /** For each node, receiver, and position in the sequence of sends, the bodies that each copy has sent there. */
  readonly #bodies = new Map<string, readonly [Set<string>, Set<string>]>();
  readonly #followed = new Set<LocalOutcome>();

  constructor(nodes: LocalStateSpace) {
    this.#nodes = nodes;
  }

  /** If messages carry no value, a node equivocates by speaking up in one copy and not in the other. */
  get hasSeen(): boolean {
    return (
      this.#hasSeenOtherBody ||
      [...this.#copies.values()].some((copies) => {
        const sends = new Set(copies.map((copy) => this.#unpromptedSends(copy)));
        return sends.size > 1 && !sends.has(undefined);
      })
    );
  }

  /**
   * Describes the messages that a copy has sent without getting a message first.
   * @returns undefined if one carries a value, or if the copy may be silent only because it has no input.
   */
  #unpromptedSends(copy: number): string | undefined {
    const actor = this.#nodes.actor(copy);
    if (actor.input === null) return undefined;
    const sent = new Set<string>();
    const reached = new Set([this.#nodes.first(copy)]);
    for (const { steps } of reached) {
      for (const { event, next, sends } of [...steps.values()].flat()) {
        if (event > START) continue;
        reached.add(next);
        for (const message of sends) {
          const { to, body } = this.#nodes.messages.get(message);
          if (carriesValue(body, actor)) return undefined;
          sent.add(JSON.stringify([to, body]));
        }
      }
    }
    return [...sent].toSorted().join();
  }

  follow(outcome: LocalOutcome): void {
    const { from } = outcome;
    const { id, twin } = this.#nodes.actor(from.node);
    if (twin === undefined || this.#hasSeenOtherBody || this.#followed.has(outcome)) return;
    this.#followed.add(outcome);
    getOrInsert(this.#copies, id, () => [])[twin] = from.node;
    // A new route to a known state shifts the positions of all later messages.
    const open = [...(this.#sent.get(from.number) ?? [0])].map((before) => ({
      step: outcome,
      before,
    }));
    for (const { step, before } of open) {
      this.#compare(step.sends, before, id, twin);
      const counts = getOrInsert(this.#sent, step.next.number, () => new Set<number>());
      const after = before + step.sends.length;
      if (counts.has(after) || counts.size === COUNTS_MAX) continue;
      counts.add(after);
      for (const later of [...step.next.steps.values()].flat())
        if (this.#followed.has(later)) open.push({ step: later, before: after });
    }
  }

  #compare(sends: readonly number[], before: number, id: string, twin: Twin): void {
    for (const [i, message] of sends.entries()) {
      const { to, body } = this.#nodes.messages.get(message);
      const text = JSON.stringify(body);
      const bodies = getOrInsert(
        this.#bodies,
        `${id} ${to} ${before + i}`,
        () => [new Set<string>(), new Set<string>()] as const,
      );
      bodies[twin].add(text);
      this.#hasSeenOtherBody ||= [...bodies[twin === 0 ? 1 : 0]].some((other) => other !== text);
    }
  }
}

/** Whether a message has more than a type and its sender. If so, only a second value would test equivocation. */
function carriesValue(body: unknown, { id, input }: Actor): boolean {
  const [type = '', ...rest] = leavesOf(valueAt(body, ['body'])).filter((leaf) => leaf !== id);
  return (
    rest.length > 0 ||
    typeof type !== 'string' ||
    leavesOf(input).some((leaf) => type.includes(String(leaf)))
  );
}

function leavesOf(value: unknown): readonly unknown[] {
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(leavesOf)
    : [value];
}
