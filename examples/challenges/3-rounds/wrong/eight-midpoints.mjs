// Breaks: decisions are close
// The midpoint only halves the spread, and 4 / 2^8 is more than 0.01.
const ROUNDS = 8;
export default {
  state: ({ input }) => ({ value: input, round: 0, heard: {} }),
  start(node) {
    tell(node);
  },
  message(node, { round, value }, from) {
    const { state } = node;
    hear(state, round, value, from);
    while (state.round < ROUNDS) {
      const values = Object.values(state.heard[state.round]).toSorted((a, b) => a - b);
      if (!(values.length >= node.ids.length - node.f)) return;
      state.value = (values[0] + values.at(-1)) / 2;
      state.round += 1;
      if (state.round === ROUNDS) node.decide(state.value);
      else tell(node);
    }
  },
};
function hear(state, round, value, from) {
  (state.heard[round] ??= {})[from] = value;
}
function tell(node) {
  const { round, value } = node.state;
  hear(node.state, round, value, node.id);
  node.broadcast({ round, value });
}
