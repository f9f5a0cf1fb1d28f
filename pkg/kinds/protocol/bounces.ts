/**
 * Detects messages that bounce between nodes with no timer or request behind them, as when nodes acknowledge
 * acknowledgments. Each node reports whether it has only been reacting to messages, and the check compares the reports.
 */
import type { Millis, NodeId } from '../../core/ids.ts';
import { isArray, isRecord, type JsonObject } from '../../core/json.ts';
import type { CrashMoment, Effect, Event, Process, Fact } from '../../core/process.ts';
import { names } from '../../core/wording.ts';
import type { UserMessage } from '../../user-code/plan.ts';

export const BOUNCE_ADVICE = 'Check whether nodes respond to responses.';

/** A node is echoing once this many of its sending steps in a row were reactions to messages. */
const ECHOES_MIN = 5;

/** Adds `echoes` to a process's view while the process is echoing. */
export class EchoWatcher implements Process<UserMessage> {
  readonly #process: Process<UserMessage>;
  /** Ring buffers with the sender and the time of each of the latest messages that made the process send. */
  readonly #senders: NodeId[] = [];
  readonly #times: number[] = [];
  #count = 0;
  #handled = 0;

  constructor(process: Process<UserMessage>) {
    this.#process = process;
  }

  step(event: Event<UserMessage>, now: Millis): readonly Effect<UserMessage>[] {
    const effects = this.#process.step(event, now);
    if (event.kind === 'message') this.#handled += 1;
    if (!effects.some(isSend)) return effects;
    if (event.kind === 'message') {
      this.#senders[this.#count % ECHOES_MIN] = event.from;
      this.#times[this.#count++ % ECHOES_MIN] = now;
    } else {
      this.#count = 0;
    }
    return effects;
  }

  interrupt(last: CrashMoment<UserMessage>): Fact | undefined {
    return this.#process.interrupt?.(last);
  }

  view(): JsonObject {
    const view = this.#process.view();
    if (this.#count < ECHOES_MIN) return view;
    const [since, last] = [Math.min(...this.#times), Math.max(...this.#times)];
    return {
      ...view,
      echoes: { from: [...new Set(this.#senders)], since, last, handled: this.#handled },
    };
  }
}

const isSend = ({ kind }: Effect<UserMessage>): boolean => kind === 'send';

/**
 * Returns a note if some nodes were still echoing each other's messages at `endMs`.
 * @param receivedBy Counts the messages that reached a node, including those that were in flight when the run ended.
 */
export function bounceNote(
  nodes: readonly { readonly id: NodeId; readonly view: JsonObject }[],
  endMs: number,
  receivedBy: (id: NodeId) => number,
): string | undefined {
  const echoing = new Map(
    nodes.flatMap(({ id, view: { echoes } }) => {
      const { from, since, last } = isRecord(echoes) ? echoes : {};
      // The echoes have stopped if the node has been silent for longer than its last few echoes took.
      const isActive = endMs - Number(last) <= Number(last) - Number(since);
      return isArray(from) && isActive ? [[id, from] as const] : [];
    }),
  );
  // A node that responds to a peer with a timer isn't part of a loop, and neither is a node that responds to that one.
  for (let size = -1; size !== echoing.size;) {
    ({ size } = echoing);
    const ids = new Set<unknown>(echoing.keys());
    for (const [id, senders] of echoing)
      if (!senders.every((it) => ids.has(it))) echoing.delete(id);
  }
  const isInFlight = nodes.some(
    ({ id, view: { echoes } }) =>
      echoing.has(id) && isRecord(echoes) && receivedBy(id) > Number(echoes['handled']),
  );
  if (!isInFlight) return undefined;
  return `At the end, ${names([...echoing.keys()])} still had messages flowing, with no timer or request behind them. ${BOUNCE_ADVICE}`;
}
