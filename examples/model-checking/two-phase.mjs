// Two-phase commit (Gray 1978), with n1 as the coordinator. A node that hasn't voted yet can time out and abort.
// Bug 'impatient': a participant aborts on timeout even after it has voted yes.
export default {
  state: ({ ids }) => ({ phase: 'working', yes: ids.map(() => false) }),
  start(node) {
    node.after(100, 'patience');
    if (node.id === 'n1') node.broadcast('prepare');
  },
  timer(node) {
    if (node.state.phase === 'working' || node.settings.bug === 'impatient') finish(node, 'abort');
  },
  message(node, message, from) {
    const { state } = node;
    if (state.phase === 'commit' || state.phase === 'abort') return;
    if (message === 'prepare') {
      state.phase = 'prepared';
      if (node.settings.bug !== 'impatient') node.cancel('patience');
      return node.send('n1', 'yes');
    }
    if (message !== 'yes') return finish(node, message);
    state.yes[node.ids.indexOf(from)] = true;
    if (state.yes.slice(1).every(Boolean)) finish(node, 'commit');
  },
  invariants: {
    atomic({ nodes }) {
      const [yes, no] = ['commit', 'abort'].map((end) =>
        nodes.find(({ state }) => state.phase === end),
      );
      if (yes && no) return `${yes.id} committed, but ${no.id} aborted`;
    },
  },
  sometimes: {
    commit: ({ nodes }) => nodes.some(({ state }) => state.phase === 'commit'),
  },
};

function finish(node, outcome) {
  node.state.phase = outcome;
  node.state.yes = [];
  node.cancel('patience');
  node.decide(outcome);
  if (node.id === 'n1') node.broadcast(outcome);
}
