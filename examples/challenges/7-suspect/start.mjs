// Each node sends heartbeats and declares a peer dead if the peer has been silent for too long.
const EVERY_MS = 100;
const SILENCE_MS = 700;

export default {
  state: () => ({ heardAt: {}, dead: [] }),

  start(node) {
    node.after(EVERY_MS, 'beat');
  },

  timer(node) {
    const { heardAt, dead } = node.state;
    node.broadcast('alive');
    for (const peer of node.peers) {
      if (dead.includes(peer) || node.now - (heardAt[peer] ?? 0) < SILENCE_MS) continue;
      dead.push(peer);
      node.emit('dead', peer);
    }
    node.after(EVERY_MS, 'beat');
  },

  message(node, message, from) {
    node.state.heardAt[from] = node.now;
  },
};
