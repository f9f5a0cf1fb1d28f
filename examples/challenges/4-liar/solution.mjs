// In each round, a node waits for values from n - f nodes, discards the f lowest and the f highest, and adopts the mean
// of the rest. Each sender counts only once per round.
const ROUNDS = 20;

export default {
  state: ({ input }) => ({ round: 0, value: input, heard: {} }),

  start(node) {
    say(node);
  },

  message(node, { round, value }, from) {
    hear(node, round, value, from);
    goOn(node);
  },
};

function say(node) {
  const { round, value } = node.state;
  node.broadcast({ round, value });
  hear(node, round, value, node.id);
}

/** Stores a value by round, so that a value that arrives early isn't lost. */
function hear(node, round, value, from) {
  (node.state.heard[round] ??= {})[from] ??= value;
}

/** Completes every round that has enough values. */
function goOn(node) {
  const { state, ids, f } = node;
  while (state.round < ROUNDS) {
    const values = Object.values(state.heard[state.round]);
    if (values.length < ids.length - f) return;
    const left = values.toSorted((a, b) => a - b).slice(f, values.length - f);
    state.value = left.reduce((sum, value) => sum + value, 0) / left.length;
    state.round += 1;
    if (state.round === ROUNDS) node.decide(state.value);
    else say(node);
  }
}
