// Raft (Ongaro and Ousterhout 2014). Nodes agree on a log of requests, and each node applies the log to its own store.
// The leader, elected as in raft-election.ts, appends requests to its log and replicates them. An entry is committed
// once a majority has it, which means that every later leader has it too. Use `settings.bug` to inject a bug.
import type { Node, Protocol, Request } from 'murmuration/protocol';

type Entry = { term: number; by: string; request: Request | null };
type Message =
  | { kind: 'vote'; term: number; length: number; lastTerm: number }
  | { kind: 'voted'; term: number }
  | {
      kind: 'append';
      term: number;
      after: number;
      afterTerm: number;
      entries: Entry[];
      committed: number;
    }
  | { kind: 'appended'; term: number; length: number; isMissing: boolean }
  | { kind: 'forward'; term: number; entry: Entry };
type State = {
  role: 'follower' | 'candidate' | 'leader';
  term: number;
  votedFor: string | null;
  leader: string | null;
  log: Entry[];
  committed: number;
  executed: number;
  values: Record<string, unknown>;
  /** The nodes that voted for this node. Only used by candidates and leaders. */
  votes: string[];
  /** How many log entries each peer is known to have. */
  has: Record<string, number>;
  /** Client requests that this node hasn't responded to yet. */
  waiting: Record<number, Request>;
};
type Bug = 'quorum' | 'any log' | 'stale read' | 'log not saved' | 'vote not saved' | 'old terms';
type Settings = { heartbeatMs: number; electionMs: number; bug?: Bug };
type Self = Node<State, Message, Settings>;

export default {
  needs: ({ n, f }) => n > 2 * f,
  until: 'answered',

  state: () => ({
    role: 'follower',
    term: 0,
    votedFor: null,
    leader: null,
    log: [],
    committed: 0,
    executed: 0,
    values: {},
    votes: [],
    has: {},
    waiting: {},
  }),

  start(node, saved) {
    Object.assign(node.state, saved);
    expectLeader(node);
  },

  request(node, request) {
    const { state, settings } = node;
    // Injected bug: serve reads from local state, even though a partitioned leader might not have the latest value.
    if (settings.bug === 'stale read' && state.role === 'leader' && request.name === 'read')
      return node.answer(request, state.values[request.args.key] ?? null);
    state.waiting[request.id] = request;
    submit(node, request);
  },

  timer(node, name) {
    const { state } = node;
    if (name === 'heartbeat') return copyLog(node);
    if (name === 'again') return Object.values(state.waiting).forEach((one) => submit(node, one));
    enter(node, state.term + 1, node.id);
    state.role = 'candidate';
    state.votes = [node.id];
    const { length } = state.log;
    node.broadcast({ kind: 'vote', term: state.term, length, lastTerm: termAt(state, length) });
  },

  message(node, message, from) {
    const { state, settings } = node;
    if (message.term > state.term) enter(node, message.term, null);
    switch (message.kind) {
      case 'vote': {
        const last = termAt(state, state.log.length);
        const isBehind =
          message.lastTerm < last ||
          (message.lastTerm === last && message.length < state.log.length);
        const isFree = state.votedFor === null || state.votedFor === from;
        if (message.term < state.term || !isFree) return;
        // Reject a candidate whose log is behind, because it might be missing committed entries.
        if (isBehind && settings.bug !== 'any log') return;
        enter(node, message.term, from);
        return node.send(from, { kind: 'voted', term: message.term });
      }
      case 'voted':
        if (message.term < state.term || state.role !== 'candidate') return;
        if (!state.votes.includes(from)) state.votes.push(from);
        if (isQuorum(node, state.votes.length)) lead(node);
        return;
      case 'append':
        if (message.term === state.term) append(node, message, from);
        return;
      case 'appended':
        if (message.term < state.term || state.role !== 'leader') return;
        state.has[from] = message.isMissing
          ? Math.min(message.length, (state.has[from] ?? 0) - 1)
          : Math.max(message.length, state.has[from] ?? 0);
        return commit(node);
      case 'forward':
        if (state.role === 'leader') add(node, message.entry);
    }
  },

  invariants: {
    'one leader per term'({ nodes }) {
      const leaders = nodes.filter(({ state }) => state.role === 'leader');
      for (const a of leaders) {
        const b = leaders.find(({ id, state }) => id !== a.id && state.term === a.state.term);
        if (b !== undefined) return `${a.id} and ${b.id} are both leaders in term ${a.state.term}`;
      }
    },
    // Compare only the last entry that both nodes have committed. Earlier ones were checked when they were committed.
    'same log'({ nodes }) {
      for (const a of nodes) {
        for (const b of nodes) {
          const last = Math.min(a.state.committed, b.state.committed);
          const [x, y] = [a, b].map(({ state }) => state.log[last - 1]);
          if (x?.term !== y?.term || x?.request?.id !== y?.request?.id)
            return `${a.id} and ${b.id} committed different entries at index ${last}`;
        }
      }
    },
  },

  sometimes: {
    'a second leader': ({ nodes }) => nodes.some(({ state }) => (state?.term ?? 0) > 1),
  },
} satisfies Protocol<State, Message, Settings>;

const termAt = ({ log }: State, length: number): number => log[length - 1]?.term ?? 0;

function isQuorum({ ids, settings }: Self, count: number): boolean {
  return count > ids.length / 2 - (settings.bug === 'quorum' ? 1 : 0);
}

/** Becomes a follower in `term`, and records which node this node voted for, if any. */
function enter(node: Self, term: number, votedFor: string | null): void {
  const isNew = term > node.state.term;
  Object.assign(node.state, { role: 'follower', term, votedFor, votes: [] });
  if (isNew) node.state.leader = null;
  node.cancel('heartbeat');
  save(node);
  expectLeader(node);
}

/** Saves the persistent state. It's written to disk before any later message is sent. */
function save(node: Self): void {
  const { term, votedFor, log } = node.state;
  const { bug } = node.settings;
  node.save({
    term,
    votedFor: bug === 'vote not saved' ? null : votedFor,
    log: bug === 'log not saved' ? [] : log,
  });
}

/** Resets the election timer. The timeout is random so that two nodes rarely request votes at the same time. */
function expectLeader(node: Self): void {
  node.after(node.settings.electionMs * (1 + node.random()), 'election');
}

function lead(node: Self): void {
  const { state } = node;
  Object.assign(state, { role: 'leader', leader: node.id });
  state.has = Object.fromEntries(node.peers.map((peer) => [peer, state.log.length]));
  node.cancel('election');
  // Append a no-op. Committing the first entry of this term also commits the entries from earlier terms.
  add(node, { term: 0, by: node.id, request: null });
}

/** Sends a request to the leader, and retries until it's executed. */
function submit(node: Self, request: Request): void {
  const { state } = node;
  node.after(2 * node.settings.heartbeatMs, 'again');
  const entry = { term: 0, by: node.id, request };
  if (state.role === 'leader') add(node, entry);
  else if (state.leader !== null)
    node.send(state.leader, { kind: 'forward', term: state.term, entry });
}

function add(node: Self, { by, request }: Entry): void {
  const { log, term } = node.state;
  const isKnown = request !== null && log.some((one) => one.request?.id === request.id);
  if (!isKnown) log.push({ term, by, request });
  save(node);
  copyLog(node);
}

/** Sends each peer the entries that it might be missing. */
function copyLog(node: Self): void {
  const { term, log, committed, has } = node.state;
  node.after(node.settings.heartbeatMs, 'heartbeat');
  for (const peer of node.peers) {
    const after = Math.max(0, has[peer] ?? 0);
    const afterTerm = termAt(node.state, after);
    node.send(peer, {
      kind: 'append',
      term,
      after,
      afterTerm,
      entries: log.slice(after),
      committed,
    });
  }
}

function append(node: Self, message: Extract<Message, { kind: 'append' }>, from: string): void {
  const { state } = node;
  const { after, afterTerm, entries, committed, term } = message;
  Object.assign(state, { role: 'follower', leader: from });
  expectLeader(node);
  const isMissing = termAt(state, after) !== afterTerm || state.log.length < after;
  if (isMissing)
    return node.send(from, { kind: 'appended', term, length: state.log.length, isMissing });
  // Only overwrite the log from the first mismatch on, because this message might have arrived out of order.
  const differs = entries.findIndex((entry, i) => state.log[after + i]?.term !== entry.term);
  if (differs >= 0) {
    state.log.splice(after + differs, Infinity, ...entries.slice(differs));
    save(node);
  }
  const length = after + entries.length;
  state.committed = Math.max(state.committed, Math.min(committed, length));
  execute(node);
  node.send(from, { kind: 'appended', term, length, isMissing });
}

/** Commits the longest log prefix that a majority has, provided that its last entry is from the current term. */
function commit(node: Self): void {
  const { state, peers, settings } = node;
  for (let length = state.log.length; length > state.committed; length -= 1) {
    if (termAt(state, length) !== state.term && settings.bug !== 'old terms') break;
    const count = 1 + peers.filter((peer) => (state.has[peer] ?? 0) >= length).length;
    if (!isQuorum(node, count)) continue;
    state.committed = length;
    execute(node);
  }
}

function execute(node: Self): void {
  const { state } = node;
  while (state.executed < state.committed) {
    const { by, request } = state.log[state.executed++];
    if (request === null) continue;
    const { id, name, args } = request;
    if (name === 'write') state.values[args.key] = args.value;
    if (by !== node.id || state.waiting[id] === undefined) continue;
    delete state.waiting[id];
    node.answer(request, name === 'write' ? true : (state.values[args.key] ?? null));
  }
}
