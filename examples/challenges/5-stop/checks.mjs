// The checks of this challenge. Each returns what is wrong with a run.
export default {
  // The smallest failing run must still be a fair one.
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
        `${wrong.id} decided ${short(wrong.decision)}, but the inputs lie between ${low} and ${high}`
      );
    },
    'decisions are close'({ living, settings: { within } }) {
      const sorted = living
        .filter(({ decision }) => decision !== null)
        .toSorted((a, b) => a.decision - b.decision);
      const [low, high] = [sorted[0], sorted.at(-1)];
      if (low === undefined || high.decision - low.decision <= within) return [];
      return `${low.id} decided ${short(low.decision)} and ${high.id} decided ${short(high.decision)}, more than ${within} apart`;
    },
    'nodes stop early when the inputs are close'({ nodes, traffic }) {
      const inputs = nodes.map(({ input }) => input);
      const broadcasts = traffic.sent / nodes.length / (nodes.length - 1);
      if (Math.max(...inputs) - Math.min(...inputs) > 0.031 || broadcasts <= 4) return [];
      return `On average, a node broadcast ${short(broadcasts)} times; 4 are allowed`;
    },
  },
};

/** Allows for rounding errors. */
const isWithin = (value, low, high) =>
  typeof value === 'number' &&
  Math.max(low - value, value - high) <= 1e-9 + 1e-15 * Math.abs(value);

const short = (value) =>
  typeof value === 'number' ? Number(value.toFixed(4)) : JSON.stringify(value);
