// PBFT (Castro and Liskov 1999). Nodes execute requests in the same order, even if some nodes are Byzantine. The leader
// gives each request a sequence number (`place`). A request is committed only after more than two thirds of the nodes
// prepare it, and executed only after more than two thirds commit it. A leader that's too slow is replaced.
//
// Signatures are omitted, so we assume that a Byzantine node can equivocate but can't forge other nodes' messages.
// There are no checkpoints, so a node doesn't catch up after a long partition. Use `settings.bug` to inject a bug.
/** @type {import('murmuration/protocol').Protocol} */
export default {
  needs: ({ n, f }) => n > 3 * f,
  until: 'answered',

  state: () => ({
    view: 0,
    isChanging: false,
    next: 0,
    votes: {},
    certificates: {},
    changes: {},
    open: [],
    asked: [],
    executed: [],
  }),

  request(node, { id, name }) {
    const command = `${name} ${id}`;
    node.state.asked.push(id);
    // Broadcast the request so that the other nodes notice if the leader ignores it.
    node.broadcast({ kind: 'ask', command });
    ask(node, command);
  },

  message(node, { kind, view, place, command, certificates, changes }, from) {
    const { state } = node;
    if (kind === 'ask') ask(node, command);
    if (kind === 'propose' && from === leaderOf(node, view)) {
      count(node, 'prepare', { view, place, command }, from);
      vote(node, 'prepare', { view, place, command });
    }
    if (kind === 'prepare' || kind === 'commit') count(node, kind, { view, place, command }, from);
    if (kind === 'change') change(node, view, certificates, from);
    if (kind === 'new view' && from === leaderOf(node, view) && view >= state.view)
      begin(node, view, changes);
  },

  // Move to the next view, because the current leader (or the incoming one, during a view change) timed out.
  timer(node) {
    leave(node, node.state.view + 1);
  },

  invariants: {
    'same order'({ nodes }) {
      for (const a of nodes) {
        for (const b of nodes) {
          const last = Math.min(a.state.executed.length, b.state.executed.length) - 1;
          if (a.state.executed[last] !== b.state.executed[last])
            return `${a.id} executed ${a.state.executed[last]} at position ${last}, but ${b.id} executed ${b.state.executed[last]}`;
        }
      }
    },
  },

  sometimes: {
    'a second leader': ({ nodes }) => nodes.some(({ state }) => state?.view > 0),
  },
};

const leaderOf = ({ ids }, view) => ids[view % ids.length];

/** The quorum size. Any two quorums share an honest node. With 3f + 1 nodes, a quorum is 2f + 1. */
const quorum = ({ ids, f, settings }) =>
  Math.floor((ids.length + f) / 2) + (settings.bug === 'quorum' ? 0 : 1);

function ask(node, command) {
  const { state } = node;
  if (state.open.includes(command) || state.executed.includes(command)) return;
  state.open.push(command);
  if (state.open.length === 1) node.after(node.settings.patienceMs, 'late');
  if (node.id === leaderOf(node, state.view) && !state.isChanging) propose(node, command);
}

function propose(node, command) {
  const { view } = node.state;
  const place = node.state.next++;
  node.broadcast({ kind: 'propose', view, place, command });
  vote(node, 'prepare', { view, place, command });
}

/** Casts at most one vote of each kind per sequence number and view. Doesn't vote during a view change. */
function vote(node, kind, { view, place, command }) {
  const { state } = node;
  if (view !== state.view || state.isChanging) return;
  const { [node.id]: earlier } = votesFor(node, kind, view, place);
  if (earlier !== undefined) return;
  node.broadcast({ kind, view, place, command });
  count(node, kind, { view, place, command }, node.id);
}

function votesFor({ state }, kind, view, place) {
  return (state.votes[`${kind} ${view} ${place}`] ??= {});
}

function count(node, kind, { view, place, command }, from) {
  const { state } = node;
  const votes = votesFor(node, kind, view, place);
  votes[from] ??= command;
  const equal = Object.values(votes).filter((other) => other === command).length;
  if (equal < quorum(node)) return;
  if (kind === 'prepare') {
    if ((state.certificates[place]?.view ?? -1) < view)
      state.certificates[place] = { view, command };
    return vote(node, 'commit', { view, place, command });
  }
  state.votes[`decided ${place}`] ??= command;
  execute(node);
}

function execute(node) {
  const { state } = node;
  for (;;) {
    const command = state.votes[`decided ${state.executed.length}`];
    if (command === undefined) return;
    state.executed.push(command);
    state.open = state.open.filter((one) => one !== command);
    node.cancel('late');
    if (state.open.length > 0) node.after(node.settings.patienceMs, 'late');
    const [, id] = command.split(' ');
    if (state.asked.includes(Number(id))) node.answer({ id: Number(id) }, state.executed.length);
  }
}

/** Starts a view change. Stops following the current leader and broadcasts this node's prepared certificates. */
function leave(node, view) {
  const { state, settings } = node;
  Object.assign(state, { view, isChanging: true });
  // Back off exponentially so that a leader eventually gets enough time.
  node.after(settings.patienceMs * 2 ** view, 'late');
  node.broadcast({ kind: 'change', view, certificates: state.certificates });
  change(node, view, state.certificates, node.id);
}

function change(node, view, certificates, from) {
  const { state, f } = node;
  const changes = (state.changes[view] ??= {});
  changes[from] = certificates;
  const left = Object.keys(changes).length;
  // Join the view change once more than f nodes have requested it, because at least one of them must be honest.
  if (view > state.view && left > f) return leave(node, view);
  if (node.id !== leaderOf(node, view) || view !== state.view || !state.isChanging) return;
  if (left < quorum(node)) return;
  node.broadcast({ kind: 'new view', view, changes });
  begin(node, view, changes);
}

/** Starts a view. Each sequence number keeps the request from its newest certificate, in case it was executed. */
function begin(node, view, changes) {
  const { state, settings } = node;
  Object.assign(state, { view, isChanging: false });
  const known = settings.bug === 'no certificates' ? [] : Object.values(changes);
  const places = known.flatMap((certificates) => Object.keys(certificates).map(Number));
  state.next = Math.max(state.executed.length - 1, ...places) + 1;
  for (let place = 0; place < state.next; place++) {
    const [newest] = known
      .flatMap((certificates) => certificates[place] ?? [])
      .toSorted((a, b) => b.view - a.view);
    vote(node, 'prepare', { view, place, command: newest?.command ?? 'nothing' });
  }
  if (node.id !== leaderOf(node, view)) return;
  const placed = Object.values(state.certificates).map(({ command }) => command);
  for (const command of state.open) if (!placed.includes(command)) propose(node, command);
}
