// Breaks: every decision is the mean of all inputs
// Divides the sum of five numbers by the number of peers, which is four.
export default {
  state: ({ input }) => ({ sum: input, count: 0 }),
  start(node) {
    node.broadcast({ value: node.input });
  },
  message(node, { value }) {
    node.state.sum += value;
    if (++node.state.count === node.peers.length) node.decide(node.state.sum / node.peers.length);
  },
};
