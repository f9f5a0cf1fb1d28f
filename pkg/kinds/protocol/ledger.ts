/**
 * The one account of what the nodes of a user's protocol decided, and of what became of the requests of clients. The
 * monitor, the checks and the views all ask here.
 *
 * A node's first decision counts, in whichever of its processes it was made. A client gets the first answer to its
 * request, from whichever node. Nothing depends on how the records of different nodes interleave.
 */
import type { NodeId } from '../../core/ids.ts';
import { isSameJson, type Json } from '../../core/json.ts';
import type { TraceRecord } from '../../trace/record.ts';
import type { Timeline } from '../../trace/timeline.ts';
import { USER_CODE_FACTS } from '../../user-code/facts.ts';
import type { PlannedRequest, ProtocolPlan } from '../../user-code/plan.ts';
import { getOrInsert } from '../../core/maps.ts';

/** A decision or an answer. */
export interface LedgerEntry {
  readonly node: NodeId;
  readonly at: number;
  readonly value: Json;
}

/** What became of a request. Its times are undefined for what did not happen. */
export interface RequestFate extends PlannedRequest {
  /** `open`: it was sent, and its client is still waiting. `unsent`: its turn had not come. */
  readonly fate: 'answered' | 'lost' | 'open' | 'unsent';
  /** When it reached its node. */
  readonly askedAt: number | undefined;
  readonly answer: LedgerEntry | undefined;
  /** When its node died without having answered it. An answer may still have come later. */
  readonly lostAt: number | undefined;
  /** A later answer, which the client did not get, had another value. */
  readonly isContradicted: boolean;
}

interface Account {
  readonly request: PlannedRequest;
  askedAt?: number;
  /** In the order of their records. */
  answers: LedgerEntry[];
  /** A new process of its node knows nothing of it, or will never get it. */
  isDropped?: true;
}

/** The ids of the requests to one node that have no fate yet. */
interface Backlog {
  readonly unsent: Set<number>;
  readonly open: Set<number>;
}

const KINDS: ReadonlySet<string> = new Set(['decide', 'request', 'answer', 'resume']);

/** By how much the clock of another process may date an answer before its request, in ms. */
const CLOCK_ERROR_MS_MAX = 100;

export class Ledger {
  readonly #timeline: Timeline;
  readonly #liars: readonly NodeId[];
  readonly #decisions = new Map<NodeId, LedgerEntry[]>();
  /** By request id. */
  readonly #accounts: ReadonlyMap<number, Account>;
  readonly #backlogs = new Map<NodeId, Backlog>();
  readonly #resumed = new Set<NodeId>();
  readonly #resumedAfterDecision = new Set<NodeId>();
  /** Several checks read this after the last record. */
  #requests: readonly RequestFate[] | undefined;
  #clockErrorMs = CLOCK_ERROR_MS_MAX;

  /** @param timeline That of the same run. The caller feeds it. */
  constructor({ requests, liars }: Pick<ProtocolPlan, 'requests' | 'liars'>, timeline: Timeline) {
    this.#timeline = timeline;
    this.#liars = liars;
    this.#accounts = new Map(requests.map((request) => [request.id, { request, answers: [] }]));
    for (const { id, node } of requests) this.#backlogOf(node).unsent.add(id);
  }

  /**
   * Reads the next record of the trace.
   * @returns the request to which it gives a first answer, if it does.
   */
  observe(record: TraceRecord): PlannedRequest | undefined {
    const { node, at, kind } = record;
    this.#requests = undefined;
    if (kind === 'run' && record['clock'] === 'virtual') this.#clockErrorMs = 0;
    const fact =
      KINDS.has(kind) && !this.#liars.includes(node) ? USER_CODE_FACTS.read(record) : undefined;
    if (fact?.kind === 'decide') {
      const earlier = this.#decisions.get(node) ?? [];
      this.#decisions.set(node, [...earlier, { node, at, value: fact.value }]);
    }
    if (fact?.kind === 'resume') this.#dropBacklog(node, fact.since ?? at);
    if (fact?.kind === 'request') return this.#ask(fact.id, at);
    if (fact?.kind === 'answer' && fact.id !== null)
      return this.#answer(Number(fact.id), { node, at, value: fact.value });
    return undefined;
  }

  decisionOf(node: NodeId): LedgerEntry | undefined {
    return this.#decisions.get(node)?.[0];
  }

  /** All that a node decided, in order. It can decide once in each of its processes. */
  decisionsOf(node: NodeId): readonly LedgerEntry[] {
    return this.#decisions.get(node) ?? [];
  }

  /** Whether a new process of the node has started after its decision, and so could have changed it. */
  wasRestartedAfterDecision(node: NodeId): boolean {
    return this.#resumedAfterDecision.has(node);
  }

  /** The first decision of a node that differs from the one that counts. */
  changedDecisionOf(node: NodeId): LedgerEntry | undefined {
    const [first, ...later] = this.decisionsOf(node);
    return later.find(({ value }) => !isSameJson(value, first?.value ?? null));
  }

  /** How many requests to a node have yet to be sent, and how many wait for an answer. O(1). */
  backlogOf(node: NodeId): { readonly unsent: number; readonly open: number } {
    const { unsent, open } = this.#backlogOf(node);
    return { unsent: unsent.size, open: open.size };
  }

  /** The next request of each waiting client of a node. */
  nextOfClients(node: NodeId): readonly PlannedRequest[] {
    const next = new Map<number, PlannedRequest>();
    for (const request of this.#unsentTo(node))
      if (request.client !== undefined && !next.has(request.client))
        next.set(request.client, request);
    return [...next.values()];
  }

  /** All requests of the plan, in the order of their ids. */
  get requests(): readonly RequestFate[] {
    return (this.#requests ??= [...this.#accounts.values()].map((account) =>
      this.#fateOf(account),
    ));
  }

  #fateOf(account: Account): RequestFate {
    const { request, askedAt } = account;
    const answers = askedAt === undefined ? [] : account.answers;
    const [answer] = answers.toSorted((a, b) => a.at - b.at);
    const diedAt = this.#deathOf(account);
    const lostAt = diedAt !== undefined && diedAt < (answer?.at ?? Infinity) ? diedAt : undefined;
    const pending = askedAt === undefined ? 'unsent' : 'open';
    // V8 is much faster if the spread comes last.
    return {
      fate: answer !== undefined ? 'answered' : lostAt === undefined ? pending : 'lost',
      askedAt,
      answer,
      lostAt,
      isContradicted: answers.some(({ value }) => !isSameJson(value, answer?.value ?? null)),
      ...request,
    };
  }

  /** When the process died that had the request, or should have got it. */
  #deathOf({ request, askedAt = Infinity, isDropped }: Account): number | undefined {
    const deaths = this.#timeline.deaths.filter(({ id }) => id === request.node);
    const death = deaths.find(({ from, to }) => from >= askedAt || to === Infinity);
    return (death ?? (isDropped === true ? deaths.at(-1) : undefined))?.from;
  }

  #ask(id: number, at: number): PlannedRequest | undefined {
    const account = this.#accounts.get(id);
    if (account === undefined) return undefined;
    const { request } = account;
    account.askedAt = at;
    // The record of another node's answer may come first. But what was said before the request does not answer it.
    account.answers = account.answers.filter(
      (answer) => answer.node !== request.node && answer.at >= at - this.#clockErrorMs,
    );
    const { unsent, open } = this.#backlogOf(request.node);
    unsent.delete(id);
    // In stored runs, a client may skip further requests after a restart.
    if (request.client !== undefined && this.#resumed.has(request.node)) {
      for (const earlier of unsent) {
        if (earlier > id) break;
        if (this.#accounts.get(earlier)?.request.client === request.client)
          this.#drop(earlier, unsent);
      }
    }
    if (account.answers.length > 0) return request;
    open.add(id);
    return undefined;
  }

  #answer(id: number, answer: LedgerEntry): PlannedRequest | undefined {
    const account = this.#accounts.get(id);
    if (account === undefined || answer.at < (account.askedAt ?? 0) - CLOCK_ERROR_MS_MAX)
      return undefined;
    account.answers.push(answer);
    return this.#backlogOf(account.request.node).open.delete(id) ? account.request : undefined;
  }

  /**
   * A restart loses the requests that the old process had received, and those that were due before it was over. A
   * waiting client loses only its next one, which may have been on its way, and then goes on.
   */
  #dropBacklog(node: NodeId, since: number): void {
    const { unsent, open } = this.#backlogOf(node);
    const due = [
      ...this.#unsentTo(node).filter(({ client }) => client === undefined),
      ...this.nextOfClients(node),
    ].filter(({ atMs }) => atMs < since);
    for (const id of [...open, ...due.map((request) => request.id)]) this.#drop(id, unsent);
    open.clear();
    this.#resumed.add(node);
    if (this.#decisions.has(node)) this.#resumedAfterDecision.add(node);
  }

  #drop(id: number, unsent: Set<number>): void {
    const account = this.#accounts.get(id);
    if (account !== undefined) account.isDropped = true;
    unsent.delete(id);
  }

  #unsentTo(node: NodeId): readonly PlannedRequest[] {
    return [...this.#backlogOf(node).unsent].flatMap((id) => this.#accounts.get(id)?.request ?? []);
  }

  #backlogOf(node: NodeId): Backlog {
    return getOrInsert(this.#backlogs, node, () => ({ unsent: new Set(), open: new Set() }));
  }
}
