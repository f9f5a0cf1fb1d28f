// Breaks: every decision is the mean of all inputs
// Averages two numbers at a time, so numbers that arrive later get more weight.
export default {
  state: ({ input }) => ({ value: input, count: 1 }),
  start(node) {
    node.broadcast({ value: node.input });
  },
  message(node, { value }) {
    node.state.value = (node.state.value + value) / 2;
    if (++node.state.count === 5) node.decide(node.state.value);
  },
};
