/**
 * Replays a recorded run with the same hosts and processes, but without sockets or clocks. Each node gets its events in
 * the order that its trace shows. A message is delivered only if its sender actually sends it during the replay.
 */
import { STOP_COMMAND } from '../../../pkg/algorithms/agreement/rounds/round-process.ts';
import {
  type AgreementMessage,
  agreementProcess,
} from '../../../pkg/algorithms/agreement/protocol.ts';
import type { AgreementPlan } from '../../../pkg/algorithms/agreement/plan.ts';
import { millis, type NodeId } from '../../../pkg/core/ids.ts';
import type { Fact } from '../../../pkg/core/process.ts';
import { Host } from '../../../pkg/host/host.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';

const NO_HOLD = millis(0);

/**
 * Strips the fields that a replay can't reproduce or doesn't need: timestamp, sequence number, node, message ID, and
 * copy count.
 */
export function stripRecordMetadata({
  seq: _seq,
  at: _at,
  node: _node,
  ...fact
}: TraceRecord): Fact {
  const { id: _id, copies: _copies, ...message } = { id: 0, copies: 1, ...fact };
  return message;
}

/** Returns each node's events, except for its message counts and anything recorded after the run ended. */
export function factsByNode(
  plan: AgreementPlan,
  records: readonly TraceRecord[],
): Map<NodeId, Fact[]> {
  const facts = new Map<NodeId, Fact[]>(plan.ids.map((id) => [id, []]));
  for (const record of records) {
    if (record.kind !== 'counts' && record['over'] !== true)
      facts.get(record.node)?.push(stripRecordMetadata(record));
  }
  return facts;
}

/**
 * @param recorded Each node's events, including sends and receives (trace level `full`).
 * @returns Each node's events in the replay, which may stop early if it diverges from the recording.
 */
export function replay(
  plan: AgreementPlan,
  recorded: ReadonlyMap<NodeId, readonly Fact[]>,
): Map<NodeId, Fact[]> {
  /** Every message sent so far. Messages stay here after delivery, because a link may deliver them twice. */
  const sent = new Set<string>();
  const nodes = plan.ids.map((id) => new ReplayedNode(id, plan, recorded.get(id) ?? [], sent));
  // Repeat until no node makes progress, because a node may be waiting for a message that hasn't been sent yet.
  while (nodes.map((node) => node.advance()).includes(true));
  return new Map(nodes.map(({ id, facts }) => [id, facts]));
}

class ReplayedNode {
  readonly id: NodeId;
  readonly facts: Fact[] = [];
  readonly #recorded: readonly Fact[];
  readonly #sent: ReadonlySet<string>;
  readonly #host: Host<AgreementMessage>;
  #timer: () => void = () => {};

  constructor(id: NodeId, plan: AgreementPlan, recorded: readonly Fact[], sent: Set<string>) {
    this.id = id;
    this.#recorded = recorded;
    this.#sent = sent;
    const crash = plan.crashes.find(({ node }) => node === id);
    this.#host = new Host<AgreementMessage>({
      process: agreementProcess(id, plan),
      peers: plan.ids.filter((peer) => peer !== id),
      transport: {
        bind: () => {},
        congested: () => false,
        pause: () => {},
        send: (to, body) => {
          sent.add(keyOf(id, to, body));
          return 0;
        },
      },
      clock: {
        now: () => NO_HOLD,
        after: (_delay, callback) => {
          this.#timer = callback;
          return () => {};
        },
      },
      record: (fact) => this.facts.push(fact),
      recordMessages: true,
      ...(crash === undefined ? {} : { crashAfterSends: crash.afterSends }),
    });
  }

  /** Processes as many events as possible, and returns whether there were any. */
  advance(): boolean {
    let moved = false;
    for (;;) {
      const before = this.facts.length;
      const next = this.#recorded[before];
      if (next !== undefined) this.#cause(next);
      if (this.facts.length === before) return moved;
      moved = true;
    }
  }

  /** Triggers the input that originally produced this recorded event. */
  #cause(fact: Fact): void {
    const { kind, from, body, round } = fact;
    if (kind === 'round' && round === 0) this.#host.start();
    if (kind === 'missing') this.#timer();
    if (kind === 'decide') this.#host.command(STOP_COMMAND, { round: Number(round) });
    if (kind !== 'receive' || !this.#sent.has(keyOf(from, this.id, body))) return;
    this.#host.message(from as NodeId, body as unknown as AgreementMessage, NO_HOLD);
  }
}

function keyOf(from: unknown, to: unknown, body: unknown): string {
  return JSON.stringify([from, to, body]);
}
