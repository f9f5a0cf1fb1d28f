// Like average.mjs, but the reply carries an adjustment instead of a value. One node loses exactly what the
// other gains, so the sum stays the same even when exchanges overlap.
export default {
  state: ({ input }) => ({ value: input }),
  start: (node) => node.send(node.pick(node.peers), { push: node.state.value }),
  message(node, { push, reply }, from) {
    const delta = reply ?? (push - node.state.value) / 2;
    if (push !== undefined) node.send(from, { reply: -delta });
    node.state.value += delta;
  },
  checks: {
    conservation({ nodes }) {
      const drift = nodes.reduce((sum, { state, input }) => sum + state.value - input, 0);
      return Math.abs(drift) < 1e-9 || `The sum is off by ${drift}.`;
    },
  },
};
