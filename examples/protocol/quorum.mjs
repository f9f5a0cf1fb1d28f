// Measures how many ms a node waits to hear from a majority, including itself. A quorum write takes at least this long.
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
