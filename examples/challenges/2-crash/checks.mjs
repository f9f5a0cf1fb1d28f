// The checks for this challenge. Each one returns a description of the problem if it finds one.
export default {
  // Don't shrink a failing run to a cluster that's too small to be a fair test.
  needs: ({ n, f }) => n > 2 && n > 2 * f,
  checks: {
    'decisions lie within the inputs'({ nodes, living }) {
      const inputs = nodes.map(({ input }) => input);
      const [low, high] = [Math.min(...inputs), Math.max(...inputs)];
      const wrong = living.find(
        ({ decided, decision }) => decided && !isWithin(decision, low, high),
      );
      return (
        wrong &&
        `${wrong.id} decided ${short(wrong.decision)}, but the inputs range from ${low} to ${high}`
      );
    },
    'each decision rests on at least four inputs'({ nodes, living }) {
      const all = nodes.map(({ input }) => input).toSorted((a, b) => a - b);
      const choices = [all, ...all.map((_, left) => all.toSpliced(left, 1))];
      const unexplained = RULES.map((rule) =>
        living.filter(
          ({ decided, decision }) =>
            decided && !choices.some((values) => Math.abs(rule(values) - decision) < 1e-9),
        ),
      );
      const [wrong] = unexplained.toSorted((a, b) => a.length - b.length)[0];
      return (
        wrong &&
        `${wrong.id} decided ${short(wrong.decision)}. All nodes must apply the same rule, such as the mean, to at least four of these inputs: ${all.join(', ')}`
      );
    },
  },
};

/** The accepted rules for combining values. Each rule expects the values in ascending order. */
const RULES = [
  (values) => values.reduce((sum, value) => sum + value) / values.length,
  (values) => values[0],
  (values) => values.at(-1),
  (values) => (values[0] + values.at(-1)) / 2,
  (values) => values[Math.floor(values.length / 2)],
  (values) => values[Math.floor((values.length - 1) / 2)],
  (values) =>
    (values[Math.floor(values.length / 2)] + values[Math.floor((values.length - 1) / 2)]) / 2,
];

/** Whether a value is in the range, allowing for rounding errors. */
const isWithin = (value, low, high) =>
  typeof value === 'number' && value >= low - 1e-9 && value <= high + 1e-9;

const short = (value) =>
  typeof value === 'number' ? Number(value.toFixed(4)) : JSON.stringify(value);
