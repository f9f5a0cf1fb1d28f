// Breaks: decisions are close
// Uses Math.floor instead of Math.ceil to compute the number of rounds.
export default {
  state: ({ input }) => ({
    value: input,
    round: 0,
    last: null,
    heard: {},
    finals: {},
    done: false,
  }),
  start(node) {
    tell(node);
  },
  message(node, { round, value, final }, from) {
    const { state } = node;
    if (state.done) return;
    if (final) state.finals[from] = value;
    else (state.heard[round] ??= {})[from] = value;
    while (!state.done) {
      const values = Object.values({
        ...(state.round > 0 && state.finals),
        ...state.heard[state.round],
      }).toSorted((a, b) => a - b);
      if (values.length < 4) return;
      if (state.round === 0) {
        state.last = Math.max(
          0,
          Math.floor(Math.log((values.at(-1) - values[0]) / 0.01) / Math.log(4)),
        );
        state.value = (values[1] + values.at(-2)) / 2;
      } else state.value = values.reduce((a, b) => a + b) / values.length;
      state.done = state.round++ >= state.last;
      if (!state.done) tell(node);
    }
    node.broadcast({ round: state.round, value: state.value, final: true });
    node.decide(state.value);
  },
};
function tell(node) {
  const { round, value, heard } = node.state;
  (heard[round] ??= {})[node.id] = value;
  node.broadcast({ round, value, final: false });
}
