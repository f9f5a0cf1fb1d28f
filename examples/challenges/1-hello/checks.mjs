// The checks for this challenge. Each one returns a description of the problem if it finds one.
export default {
  // Don't shrink a failing run to a cluster that's too small to be a fair test.
  needs: ({ n }) => n > 2,
  checks: {
    'every decision is the mean of all inputs'({ nodes }) {
      const mean = nodes.reduce((sum, { input }) => sum + input, 0) / nodes.length;
      const wrong = nodes.find(
        ({ decided, decision }) =>
          decided && (typeof decision !== 'number' || Math.abs(decision - mean) > 1e-9),
      );
      return (
        wrong &&
        `${wrong.id} decided ${short(wrong.decision)}, but the mean of all inputs is ${short(mean)}`
      );
    },
  },
};

const short = (value) =>
  typeof value === 'number' ? Number(value.toFixed(4)) : JSON.stringify(value);
