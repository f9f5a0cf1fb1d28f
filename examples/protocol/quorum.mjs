// Measures how many milliseconds a node waits for a majority (including itself), the minimum latency of a safe write.
/** @type {import('murmuration/protocol').Protocol} */
export default {
  state: (node) => ({ since: node.now, answers: 1 }),

  start(node) {
    node.broadcast('ask');
  },

  message(node, text, from) {
    if (text === 'ask') return node.send(from, 'answer');
    node.state.answers += 1;
    const majority = Math.floor(node.ids.length / 2) + 1;
    if (node.state.answers === majority) node.decide(Math.round(node.now - node.state.since));
  },
};
