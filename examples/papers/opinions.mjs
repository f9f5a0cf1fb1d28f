// Synchronous rounds without faults. A node finishes a round once it has that round's value from every peer. Each message
// names its round, because a peer's next value can arrive before this node has finished the current round.
function startRound(node, value) {
  const round = node.state.history.push(value) - 1;
  if (round === node.settings.rounds) node.decide(value);
  else for (const to of [node.id, ...node.peers]) node.send(to, { round, value });
}

// Replace this function to run a different update rule.
function update(own, heard, { confidence }) {
  const close = heard.filter((value) => Math.abs(value - own) <= confidence);
  return close.reduce((sum, value) => sum + value) / close.length;
}

export default {
  state: () => ({ history: [], inbox: {} }),
  start: (node) => startRound(node, node.input),
  message(node, { round, value }) {
    const { history, inbox } = node.state;
    (inbox[round] ??= []).push(value);
    // The count includes the node's own value, so it can't finish a round that it hasn't started.
    if (inbox[round].length <= node.peers.length) return;
    startRound(node, update(history[round], inbox[round], node.settings));
    delete inbox[round];
  },
  measures: {
    opinions: ({ nodes }) =>
      nodes[0].state.history.map(
        (_, round) => new Set(nodes.map(({ state }) => state.history[round].toFixed(6))).size,
      ),
  },
};
