// Breaks: decisions lie within the inputs
// Rounds each decision to one decimal place, in an attempt to make the decisions equal.
const ROUNDS = 6;
const rule = (values) => values.reduce((a, b) => a + b) / 4;
function step(node) {
  const { state } = node;
  while (state.round < ROUNDS && state.heard[state.round]?.length >= 4) {
    state.value = rule(state.heard[state.round].slice(0, 4));
    if (++state.round === ROUNDS) return node.decide(Math.round(state.value * 10) / 10);
    tell(node);
  }
}
function tell(node) {
  const { round, value, heard } = node.state;
  (heard[round] ??= []).unshift(value);
  node.broadcast({ round, value });
}
export default {
  state: ({ input }) => ({ round: 0, value: input, heard: {} }),
  start: tell,
  message(node, { round, value }) {
    (node.state.heard[round] ??= []).push(value);
    step(node);
  },
};
