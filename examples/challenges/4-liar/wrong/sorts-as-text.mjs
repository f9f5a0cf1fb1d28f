// Breaks: values lie within the inputs of honest nodes
// Sorts without a comparator, so the numbers are compared as strings.
const ROUNDS = 20;
const mean = (values) => values.reduce((a, b) => a + b) / values.length;
const rule = (values) => mean(values.toSorted().slice(1, -1));
function tell(node) {
  const { round, value } = node.state;
  node.broadcast({ round, value });
}
export default {
  state: ({ input }) => ({ round: 0, value: input, heard: {} }),
  start: tell,
  message(node, { round, value }, from) {
    const { state } = node;
    (state.heard[round] ??= {})[from] ??= value;
    while (state.round < ROUNDS && Object.keys(state.heard[state.round] ?? {}).length >= 4) {
      const values = [state.value, ...Object.values(state.heard[state.round]).slice(0, 4)];
      state.value = rule(values);
      if (++state.round === ROUNDS) return node.decide(state.value);
      tell(node);
    }
  },
};
