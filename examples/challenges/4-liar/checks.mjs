// The checks for this challenge. Each one returns a description of the problem if it finds one.
export default {
  // Don't shrink a failing run to a cluster that's too small to be a fair test.
  needs: ({ n, f }) => n > 2 && n > 5 * f,
  invariants: {
    'values lie within the inputs of honest nodes'({ nodes, inputs }) {
      const [low, high] = [Math.min(...Object.values(inputs)), Math.max(...Object.values(inputs))];
      const wrong = nodes.find(({ state }) => !isWithin(valueIn(state), low, high));
      const range =
        low === high
          ? `all honest inputs are ${low}`
          : `the honest inputs range from ${low} to ${high}`;
      return wrong && `its value is ${short(valueIn(wrong.state))}, but ${range}`;
    },
  },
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
  },
};

/** Returns a node's current value. Also looks one level deeper, because a Python node may keep it in `self.state`. */
const valueIn = (state) => state?.value ?? state?.state?.value;

/** Whether a value is in the range, allowing for rounding errors. */
const isWithin = (value, low, high) =>
  typeof value === 'number' && value >= low - 1e-9 && value <= high + 1e-9;

const short = (value) =>
  typeof value === 'number' ? Number(value.toFixed(4)) : JSON.stringify(value);
