// Push-pull anti-entropy. Each node keeps exchanging its version vector with a random peer.
export default {
  state: ({ id, ids }) => ({ versions: ids.map((other) => (other === id ? 1 : 0)) }),
  start(node) {
    node.after(100, 'gossip');
  },
  timer(node) {
    node.send(node.pick(node.peers), { kind: 'push', versions: node.state.versions });
    node.after(100, 'gossip');
  },
  message(node, { kind, versions }, from) {
    const { state, settings } = node;
    state.versions =
      settings.bug === 'overwrite'
        ? versions
        : state.versions.map((mine, i) => Math.max(mine, versions[i]));
    if (kind === 'push') node.send(from, { kind: 'reply', versions: state.versions });
  },
  checks: {
    converged({ living, ids }) {
      const stale = living.find(({ state }) => state.versions.includes(0));
      return !stale || `${stale.id} doesn't have ${ids[stale.state.versions.indexOf(0)]}'s update.`;
    },
  },
};
