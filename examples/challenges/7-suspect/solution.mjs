// Each node numbers its heartbeats and forwards the latest numbers from its peers. A peer counts as alive as long as
// its number keeps increasing.
const EVERY_MS = 100;
const SILENCE_MS = 700;

export default {
  state: () => ({ beats: {}, heardAt: {}, dead: [] }),

  start(node) {
    node.after(EVERY_MS, 'beat');
  },

  timer(node) {
    const { beats, heardAt, dead } = node.state;
    beats[node.id] = (beats[node.id] ?? 0) + 1;
    node.broadcast(beats);
    for (const peer of node.peers) {
      if (dead.includes(peer) || node.now - (heardAt[peer] ?? 0) < SILENCE_MS) continue;
      dead.push(peer);
      node.emit('dead', peer);
    }
    node.after(EVERY_MS, 'beat');
  },

  message(node, news) {
    const { beats, heardAt } = node.state;
    for (const [id, beat] of Object.entries(news)) {
      if (beat <= (beats[id] ?? 0)) continue;
      beats[id] = beat;
      heardAt[id] = node.now;
    }
  },
};
