// Breaks: decisions are close
// Picks the number of rounds from only four inputs, but the fifth input can pull the other nodes arbitrarily far away.
const mean = (values) => values.reduce((a, b) => a + b) / values.length;
const spread = (values) => Math.max(...values) - Math.min(...values);
export default {
  state: ({ input }) => ({ round: 0, value: input, heard: {}, finals: {}, done: false }),
  start(node) {
    node.broadcast({ round: 0, value: node.input });
  },
  message(node, { round, value, final }, from) {
    const { state } = node;
    if (final) state.finals[from] = value;
    else (state.heard[round] ??= {})[from] = value;
    while (!state.done) {
      const others = Object.values({ ...state.finals, ...state.heard[state.round] });
      if (others.length < 3) return;
      const values = [state.value, ...others.slice(0, 3)];
      state.value = mean(values);
      state.last ??= Math.max(0, Math.ceil(Math.log2(spread(values) / 0.01)));
      state.done = state.round >= state.last;
      state.round += 1;
      node.broadcast({ round: state.round, value: state.value, final: state.done });
      if (state.done) node.decide(state.value);
    }
  },
};
