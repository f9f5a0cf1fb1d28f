// Breaks: every death is noticed within a second
// Never suspects a node that crashed before sending its first heartbeat.
export default {
  state: () => ({ beats: {}, newsAt: {}, dead: [] }),
  start(node) {
    node.after(50, 'beat');
  },
  timer(node) {
    const { beats, newsAt, dead } = node.state;
    beats[node.id] = (beats[node.id] ?? 0) + 1;
    node.broadcast(beats);
    for (const peer of node.peers) {
      if (!dead.includes(peer) && node.now - newsAt[peer] > 600) {
        dead.push(peer);
        node.emit('dead', peer);
      }
    }
    node.after(50, 'beat');
  },
  message(node, told) {
    const { beats, newsAt } = node.state;
    for (const id in told)
      if (told[id] > (beats[id] ?? 0)) [beats[id], newsAt[id]] = [told[id], node.now];
  },
};
