/**
 * Runs the protocol as if a Byzantine node had traded IDs with an honest one, such as the leader. The two IDs are swapped
 * in everything that goes in or out, so a message that names its author names the real one.
 */
import { nodeId, type Millis, type NodeId } from '../../core/ids.ts';
import { isArray, isRecord, ownField, type Json, type JsonObject } from '../../core/json.ts';
import type { Effect, Event, Process } from '../../core/process.ts';
import type { ProtocolPlan, UserMessage } from '../plan.ts';

export class Impersonator implements Process<UserMessage> {
  readonly #process: Process<UserMessage>;
  readonly #swapped: ReadonlyMap<string, NodeId>;
  /** Matches any node ID that isn't part of a word. It tries longer IDs first, so `n10` isn't taken for `n1`. */
  readonly #anyId: RegExp;

  /** @param create Creates an honest process for the node `role`. */
  constructor(
    { self, role }: { readonly self: NodeId; readonly role: NodeId },
    plan: ProtocolPlan,
    create: (plan: ProtocolPlan) => Process<UserMessage>,
  ) {
    const { ids, inputs, requests, speaksTo } = plan;
    this.#swapped = new Map([
      [self, role],
      [role, self],
    ]);
    const longestFirst = ids.toSorted((a, b) => b.length - a.length);
    this.#anyId = new RegExp(`(?<![a-zA-Z])(?:${longestFirst.join('|')})(?![a-zA-Z])`, 'g');
    this.#process = create({
      ...plan,
      inputs: { [role]: this.#swap(ownField(inputs, self) ?? null) },
      requests: requests.map((request) => ({ ...request, node: this.#swapId(request.node) })),
      ...(speaksTo && { speaksTo: { [role]: speaksTo[self]?.map(this.#swapId) ?? [] } }),
    });
  }

  step(event: Event<UserMessage>, now: Millis): readonly Effect<UserMessage>[] {
    return this.#process
      .step(this.#swapEvent(event), now)
      .map((effect) =>
        effect.kind === 'send'
          ? { kind: 'send', to: this.#swapId(effect.to), body: this.#swapMessage(effect.body) }
          : effect,
      );
  }

  view(): JsonObject {
    return this.#process.view();
  }

  #swapEvent(event: Event<UserMessage>): Event<UserMessage> {
    if (event.kind === 'command') return { ...event, args: this.#swap(event.args) };
    if (event.kind !== 'message') return event;
    return { ...event, from: this.#swapId(event.from), body: this.#swapMessage(event.body) };
  }

  #swapMessage(message: UserMessage): UserMessage {
    return { ...message, body: this.#swap(message.body) };
  }

  readonly #swapId = (id: string): NodeId => this.#swapped.get(id) ?? nodeId(id);

  #swap(value: Json): Json {
    if (typeof value === 'string') return value.replace(this.#anyId, this.#swapId);
    if (isArray(value)) return value.map((item) => this.#swap(item));
    if (!isRecord(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [this.#swap(key), this.#swap(item)]),
    );
  }
}
