// Each node swaps values with a random peer, and both keep the average. This version has a race: when two
// exchanges overlap, the sum of the values changes. See average-fixed.mjs for the fix.
export default {
  state: ({ input }) => ({ value: input }),
  start: (node) => node.send(node.pick(node.peers), { push: node.state.value }),
  message(node, { push, reply }, from) {
    if (push !== undefined) node.send(from, { reply: node.state.value });
    node.state.value = (node.state.value + (push ?? reply)) / 2;
  },
  checks: {
    conservation({ nodes }) {
      const drift = nodes.reduce((sum, { state, input }) => sum + state.value - input, 0);
      return Math.abs(drift) < 1e-9 || `The sum is off by ${drift}.`;
    },
  },
};
