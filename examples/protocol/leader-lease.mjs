// A key-value store whose leader serves reads by itself while it holds a lease. After hearing from the leader, a
// follower won't vote for another node for `leaseMs`. Each heartbeat carries a copy of the whole store.
//
// The lease is safe only if the leader times it with a monotonic clock, starting when it sends the heartbeat
// (YugabyteDB issue 16). Set `settings.bug` to break that:
// - 'ticks' counts heartbeats instead, so the lease doesn't expire while the leader is paused (TiKV issue 964).
// - 'wall clock' uses the time of day, which can jump backward.
export default {
  needs: ({ n, f }) => n > 2 * f,
  state: () => ({
    term: 0,
    role: 'follower',
    store: { term: 0, index: 0, values: {} },
    heardAt: 0,
    ticks: 0,
    votes: [],
    acks: {},
    waiting: [],
  }),

  start(node, saved) {
    Object.assign(node.state, saved, { heardAt: node.now });
    expectLeader(node);
  },

  request(node, request) {
    const { state, settings } = node;
    // A rejected read gets no response, because `false` would look like a value.
    if (state.role !== 'leader') return request.name === 'write' && node.answer(request, false);
    const { key, value } = request.args;
    if (request.name === 'write') {
      state.store.values[key] = value;
      state.store.index += 1;
      state.waiting.push({ request, index: state.store.index });
      save(node);
      return copy(node);
    }
    const hasLease = clock(node) < majorityOf(node, 'sentAt') + 0.9 * settings.leaseMs;
    const isSettled = majorityOf(node, 'index') === state.store.index;
    if (hasLease && isSettled) node.answer(request, state.store.values[key] ?? null);
  },

  timer(node, name) {
    const { state } = node;
    if (name === 'heartbeat') {
      state.ticks += 1;
      node.after(node.settings.heartbeatMs, name);
      return copy(node);
    }
    enter(node, state.term + 1);
    Object.assign(state, { role: 'candidate', votes: [node.id] });
    node.broadcast({ kind: 'vote', term: state.term, store: state.store });
  },

  message(node, { kind, term, store, sentAt, index }, from) {
    const { state, settings } = node;
    if (kind === 'vote') {
      const isBound = state.role === 'leader' || node.now - state.heardAt < settings.leaseMs;
      if (isBound || term <= state.term || isAhead(state.store, store)) return;
      enter(node, term);
      return node.send(from, { kind: 'voted', term });
    }
    if (term > state.term) enter(node, term);
    if (kind === 'copy' && term < state.term)
      return node.send(from, { kind: 'old', term: state.term });
    if (term < state.term) return;
    if (kind === 'copy') {
      Object.assign(state, { role: 'follower', heardAt: node.now });
      if (isAhead(store, state.store)) state.store = store;
      save(node);
      expectLeader(node);
      node.send(from, { kind: 'copied', term, sentAt, index: store.index });
    } else if (kind === 'voted' && state.role === 'candidate') {
      state.votes = [...new Set([...state.votes, from])];
      if (2 * state.votes.length > node.ids.length) lead(node);
    } else if (kind === 'copied' && state.role === 'leader') {
      const old = state.acks[from] ?? { sentAt, index };
      state.acks[from] = {
        sentAt: Math.max(sentAt, old.sentAt),
        index: Math.max(index, old.index),
      };
      while (state.waiting[0]?.index <= majorityOf(node, 'index'))
        node.answer(state.waiting.shift().request, true);
    }
  },

  sometimes: { 'a second leader': ({ facts }) => facts.length > 1 },
};

function clock({ settings, state, now }) {
  if (settings.bug === 'ticks') return state.ticks * settings.heartbeatMs;
  return settings.bug === 'wall clock' ? Date.now() : now;
}

/** The highest value that enough followers have acknowledged to make a majority with the leader. */
function majorityOf({ state, ids }, field) {
  const values = Object.values(state.acks).map((ack) => ack[field]);
  return values.toSorted((a, b) => b - a)[Math.floor(ids.length / 2) - 1] ?? -Infinity;
}

const isAhead = (a, b) => a.term > b.term || (a.term === b.term && a.index > b.index);
const save = (node) => node.save({ term: node.state.term, store: node.state.store });
const expectLeader = (node) =>
  node.after(node.settings.leaseMs * (1.2 + node.random()), 'election');

function copy(node) {
  const { term, store } = node.state;
  node.broadcast({ kind: 'copy', term, store, sentAt: clock(node) });
}

function enter(node, term) {
  Object.assign(node.state, { term, role: 'follower', acks: {}, waiting: [] });
  node.cancel('heartbeat');
  save(node);
  expectLeader(node);
}

function lead(node) {
  const { state } = node;
  state.role = 'leader';
  state.store = { ...state.store, term: state.term, index: state.store.index + 1 };
  save(node);
  node.emit('leader', state.term);
  node.cancel('election');
  node.after(0, 'heartbeat');
}
