// Breaks: every death is noticed within a second
// Waits a full second before asking the other nodes to confirm a crash, so it misses the one-second limit.
export default {
  state: () => ({ heardAt: {}, votes: {}, dead: [] }),
  start(node) {
    node.after(50, 'beat');
  },
  timer(node) {
    const { heardAt, votes, dead } = node.state;
    const silent = node.peers.filter((peer) => node.now - (heardAt[peer] ?? 0) > 1000);
    node.broadcast({ silent });
    for (const peer of silent) {
      const others = node.peers.filter((other) => other !== peer);
      if (dead.includes(peer) || !others.some((other) => votes[other]?.includes(peer))) continue;
      dead.push(peer);
      node.emit('dead', peer);
    }
    node.after(50, 'beat');
  },
  message(node, { silent }, from) {
    node.state.heardAt[from] = node.now;
    node.state.votes[from] = silent;
  },
};
