// The checks for this challenge. Each one returns a description of the problem if it finds one.
export default {
  // Don't shrink a failing run to a cluster that's too small to be a fair test.
  needs: ({ n, f }) => n > 2 && n > 4 * f,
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
    'decisions are close'({ living, settings: { within } }) {
      const sorted = living
        .filter(({ decision }) => decision !== null)
        .toSorted((a, b) => a.decision - b.decision);
      const [low, high] = [sorted[0], sorted.at(-1)];
      if (low === undefined || high.decision - low.decision <= within) return [];
      return `${low.id} decided ${short(low.decision)} and ${high.id} decided ${short(high.decision)}, which are more than ${within} apart`;
    },
    'nodes stop early when the inputs are close'({ nodes, traffic }) {
      const inputs = nodes.map(({ input }) => input);
      const broadcasts = traffic.sent / nodes.length / (nodes.length - 1);
      if (Math.max(...inputs) - Math.min(...inputs) > 0.031 || broadcasts <= 4) return [];
      return `The nodes averaged ${short(broadcasts)} broadcasts each, but the limit is 4`;
    },
  },
};

/** Whether a value is in the range, allowing for rounding errors. */
const isWithin = (value, low, high) =>
  typeof value === 'number' &&
  Math.max(low - value, value - high) <= 1e-9 + 1e-15 * Math.abs(value);

const short = (value) =>
  typeof value === 'number' ? Number(value.toFixed(4)) : JSON.stringify(value);
