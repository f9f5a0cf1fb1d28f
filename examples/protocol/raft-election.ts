// Raft leader election without the log (Ongaro and Ousterhout 2014, section 5.2). A node that doesn't hear from a
// leader in time starts a new term and requests votes. Each node votes once per term, and a majority elects a leader.
import type { Node, Protocol } from 'murmuration/protocol';

type Message = { kind: 'ask' | 'vote' | 'heartbeat'; term: number };
type State = {
  role: 'follower' | 'candidate' | 'leader';
  term: number;
  votedFor: string | null;
  votes: string[];
};
type Settings = { heartbeatMs: number; electionMs: number };
type Self = Node<State, Message, Settings>;

export default {
  state: () => ({ role: 'follower', term: 0, votedFor: null, votes: [] }),

  start(node, saved) {
    Object.assign(node.state, saved);
    expectLeader(node);
  },

  timer(node, name) {
    if (name === 'heartbeat') return sendHeartbeat(node);
    enter(node, node.state.term + 1, node.id);
    node.state.role = 'candidate';
    node.state.votes = [node.id];
    node.broadcast({ kind: 'ask', term: node.state.term });
  },

  message(node, { kind, term }, from) {
    const { state } = node;
    if (term < state.term) return;
    if (term > state.term) enter(node, term, null);
    if (kind === 'ask' && (state.votedFor === null || state.votedFor === from)) {
      enter(node, term, from);
      node.send(from, { kind: 'vote', term });
    }
    if (kind === 'vote' && state.role === 'candidate') {
      if (!state.votes.includes(from)) state.votes.push(from);
      if (state.votes.length > node.ids.length / 2) lead(node);
    }
    if (kind === 'heartbeat') {
      state.role = 'follower';
      expectLeader(node);
    }
  },

  invariants: {
    'one leader per term': ({ nodes }) => {
      const leaders = nodes.filter(({ state }) => state.role === 'leader');
      for (const { id, state } of leaders) {
        const other = leaders.find((one) => one.id !== id && one.state.term === state.term);
        if (other !== undefined)
          return `${id} and ${other.id} are both leaders in term ${state.term}`;
      }
    },
  },

  checks: {
    'somebody led': ({ facts }) => facts.some(({ name }) => name === 'leads'),
  },

  measures: {
    elections: ({ facts }) => facts.filter(({ name }) => name === 'leads').length,
  },
} satisfies Protocol<State, Message, Settings>;

/** Starts a term or records a vote. Saves both before the vote is sent, so a restarted node can't vote twice. */
function enter(node: Self, term: number, votedFor: string | null): void {
  Object.assign(node.state, { role: 'follower', term, votedFor, votes: [] });
  node.save({ term, votedFor });
  node.cancel('heartbeat');
  expectLeader(node);
}

/** Resets the election timer. The timeout is random so that two nodes rarely request votes at the same time. */
function expectLeader(node: Self): void {
  node.after(node.settings.electionMs * (1 + node.random()), 'election');
}

function lead(node: Self): void {
  node.state.role = 'leader';
  node.emit('leads', node.state.term);
  node.cancel('election');
  sendHeartbeat(node);
}

function sendHeartbeat(node: Self): void {
  node.broadcast({ kind: 'heartbeat', term: node.state.term });
  node.after(node.settings.heartbeatMs, 'heartbeat');
}
