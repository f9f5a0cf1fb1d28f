// Breaks: termination
// Stops without announcing its final value, so the other nodes keep waiting for it.
const LEFT = 1 / 4; // The fraction of the spread left after a round, since any two nodes share 3 of their 4 values.

export default {
  state: ({ input }) => ({ round: 0, value: input, heard: {}, last: {}, rounds: 1 }),

  start(node) {
    say(node);
  },

  message(node, { round, value }, from) {
    hear(node, round, value, from);
    goOn(node);
  },
};

function say(node) {
  const { round, value, rounds } = node.state;
  node.broadcast({ round, value, last: round === rounds });
  hear(node, round, value, node.id);
}

function hear(node, round, value, from) {
  (node.state.heard[round] ??= {})[from] = value;
}

/** Returns the values received for this round, plus the final values of the nodes that stopped in earlier rounds. */
function valuesOf({ heard, last, round }) {
  const stopped = Object.entries(last).filter(([, left]) => left.round < round);
  const values = {
    ...heard[round],
    ...Object.fromEntries(stopped.map(([id, { value }]) => [id, value])),
  };
  return Object.values(values).toSorted((a, b) => a - b);
}

function goOn(node) {
  const { state, ids, f, settings } = node;
  while (state.round < state.rounds) {
    const values = valuesOf(state);
    if (values.length < ids.length - f) return;
    if (state.round === 0) {
      const distance = values.at(-1) - values[0];
      state.rounds =
        1 + Math.max(0, Math.ceil(Math.log(settings.within / distance) / Math.log(LEFT)));
    }
    // Discard the extremes in round 0, so that the remaining values are within the range that each node saw.
    const left = state.round === 0 ? values.slice(f, values.length - f) : values;
    state.value = left.reduce((sum, value) => sum + value, 0) / left.length;
    state.round += 1;
    if (state.round === state.rounds) node.decide(state.value);
    else say(node);
  }
}
