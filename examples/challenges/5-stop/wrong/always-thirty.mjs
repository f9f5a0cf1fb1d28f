// Breaks: nodes stop early when the inputs are close
const ROUNDS = 30;

export default {
  state: ({ input }) => ({ round: 0, value: input, heard: {} }),

  start(node) {
    say(node);
  },

  message(node, { round, value }) {
    hear(node, round, value);
    goOn(node);
  },
};

function say(node) {
  const { round, value } = node.state;
  node.broadcast({ round, value });
  hear(node, round, value);
}

/** Stores a value by round, so that a value that arrives early isn't lost. */
function hear(node, round, value) {
  (node.state.heard[round] ??= []).push(value);
}

/** Completes every round that has enough values. */
function goOn(node) {
  const { state } = node;
  while (state.round < ROUNDS) {
    const values = state.heard[state.round];
    if (values.length < node.ids.length - node.f) return;
    state.value = values.reduce((sum, value) => sum + value, 0) / values.length;
    state.round += 1;
    if (state.round === ROUNDS) node.decide(state.value);
    else say(node);
  }
}
