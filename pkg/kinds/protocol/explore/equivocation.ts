/** Tells whether a search with twins tested equivocation. */
import { getOrInsert } from '../../../core/maps.ts';
import { type LocalOutcome, type LocalStateSpace } from './nodes.ts';
import { START } from '../../../sim/explore/messages.ts';

/** Notices whether two copies can ever say different things at the same point. If not, they can only omit messages. */
export class EquivocationWatch {
  #hasSeenOtherBody = false;
  /** The two copies of each node that has taken a step. */
  readonly #copies = new Map<string, number[]>();
  readonly #nodes: LocalStateSpace;
  /** How many messages a copy had sent when it first reached each local state. */
  readonly #sent = new Map<number, number>();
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
      [...this.#copies.values()].some(
        (copies) => new Set(copies.map((copy) => this.#unpromptedSends(copy))).size > 1,
      )
    );
  }

  /** Describes everything that a copy has sent without getting a message first. */
  #unpromptedSends(copy: number): string {
    const sent = new Set<string>();
    const reached = new Set([this.#nodes.first(copy)]);
    for (const { steps } of reached) {
      for (const { event, next, sends } of [...steps.values()].flat()) {
        if (event > START) continue;
        reached.add(next);
        for (const message of sends) {
          const { to, body } = this.#nodes.messages.get(message);
          sent.add(JSON.stringify([to, body]));
        }
      }
    }
    return [...sent].toSorted().join();
  }

  follow(outcome: LocalOutcome): void {
    const { from, next, sends } = outcome;
    const { id, twin } = this.#nodes.actor(from.node);
    if (twin === undefined || this.#hasSeenOtherBody || this.#followed.has(outcome)) return;
    this.#followed.add(outcome);
    getOrInsert(this.#copies, id, () => [])[twin] = from.node;
    const before = this.#sent.get(from.number) ?? 0;
    if (!this.#sent.has(next.number)) this.#sent.set(next.number, before + sends.length);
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
