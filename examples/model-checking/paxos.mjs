// Single-decree Paxos (Lamport 1998). n1 to n3 are servers, and the remaining nodes are clients. Each client asks one
// server to propose the client's ID, then asks the next server for the outcome.
// Bug 'own value': a proposer ignores previously accepted values. Bug 'nothing saved' only shows up after a restart.
const SERVERS = ['n1', 'n2', 'n3'];
const isAbove = (a, b) => a[0] > b[0] || (a[0] === b[0] && a[1] > b[1]);
const serverOf = (node, step) => SERVERS[(node.ids.indexOf(node.id) + step) % 3];
const toServers = (node, message) =>
  SERVERS.forEach((id) => id !== node.id && node.send(id, message));

export default {
  state: () => ({
    ballot: [0, ''],
    accepted: null,
    wish: null,
    promises: {},
    acks: [],
    chosen: null,
  }),
  start(node, saved) {
    if (saved) Object.assign(node.state, saved);
    if (saved === undefined && !SERVERS.includes(node.id))
      node.send(serverOf(node, 0), { kind: 'put' });
  },
  message(node, { kind, ballot, value, accepted }, from) {
    const { state } = node;
    if (kind === 'done') return node.send(serverOf(node, 1), { kind: 'get' });
    if (kind === 'value') return void (state.chosen = value);
    if (state.chosen !== null)
      return kind === 'get' && node.send(from, { kind: 'value', value: state.chosen });
    const isCurrent = ballot && !isAbove(ballot, state.ballot) && !isAbove(state.ballot, ballot);
    if (kind === 'put' && state.wish === null) {
      Object.assign(state, {
        wish: from,
        ballot: [state.ballot[0] + 1, node.id],
        promises: { [node.id]: state.accepted },
      });
      keep(node);
      toServers(node, { kind: 'prepare', ballot: state.ballot });
    } else if (kind === 'prepare' && isAbove(ballot, state.ballot)) {
      state.ballot = ballot;
      keep(node);
      node.send(from, { kind: 'promise', ballot, accepted: state.accepted });
    } else if (kind === 'promise' && isCurrent && state.wish !== null) {
      state.promises[from] = accepted;
      if (Object.keys(state.promises).length !== 2) return;
      const [newest] = Object.values(state.promises)
        .filter(Boolean)
        .toSorted((a, b) => (isAbove(a.ballot, b.ballot) ? -1 : 1));
      if (newest && node.settings.bug !== 'own value') state.wish = newest.value;
      Object.assign(state, { accepted: { ballot, value: state.wish }, acks: [node.id] });
      keep(node);
      toServers(node, { kind: 'accept', ballot, value: state.wish });
    } else if (kind === 'accept' && !isAbove(state.ballot, ballot)) {
      Object.assign(state, { ballot, accepted: { ballot, value } });
      keep(node);
      node.send(from, { kind: 'accepted', ballot });
    } else if (kind === 'accepted' && isCurrent && state.wish !== null) {
      state.acks.push(from);
      state.chosen = state.wish;
      toServers(node, { kind: 'chosen', ballot, value: state.wish });
      node.send(state.wish, { kind: 'done' });
    } else if (kind === 'chosen') {
      Object.assign(state, { ballot, accepted: { ballot, value }, chosen: value });
    }
  },
  invariants: {
    'one value'({ nodes }) {
      const chosen = new Set(nodes.map(({ state }) => state.chosen).filter(Boolean));
      return chosen.size <= 1 || `The values from ${[...chosen].join(' and ')} were both chosen`;
    },
  },
  sometimes: {
    'a value is chosen': ({ nodes }) => nodes.some(({ state }) => state.chosen !== null),
  },
};

function keep(node) {
  if (node.settings.bug !== 'nothing saved')
    node.save({ ballot: node.state.ballot, accepted: node.state.accepted });
}
