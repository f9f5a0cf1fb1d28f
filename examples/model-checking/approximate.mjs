// Asynchronous approximate agreement with crashes. In each round, a node takes the midpoint of n - f values. Any two
// such quorums share a value, so the spread halves.
// Bug 'small quorum': a node waits for only n - 2f values.
export default {
  state: ({ input, ids, settings }) => ({
    round: 0,
    value: input,
    // With one slot per round and node, the order of arrival isn't part of the state.
    heard: Array.from({ length: settings.rounds }, () => ids.map(() => null)),
  }),
  start: announce,
  message: hear,
  invariants: {
    validity({ nodes, inputs }) {
      const [low, high] = rangeOf(Object.values(inputs));
      return nodes.every(({ state }) => low <= state.value && state.value <= high);
    },
    agreement({ nodes, inputs, settings }) {
      const [low, high] = rangeOf(Object.values(inputs));
      const epsilon = (high - low) / 2 ** settings.rounds;
      const [min, max] = rangeOf(nodes.flatMap(({ decision }) => decision ?? []));
      // Allow for floating-point rounding.
      if (max - min > epsilon * (1 + 1e-9))
        return `${min} and ${max} are more than ${epsilon} apart`;
    },
  },
};

const rangeOf = (values) => [Math.min(...values), Math.max(...values)];

function announce(node) {
  const message = { kind: 'value', round: node.state.round, value: node.state.value };
  node.broadcast(message);
  hear(node, message, node.id);
}

function hear(node, { round, value }, from) {
  const { state, ids, f, settings } = node;
  if (round < state.round) return;
  state.heard[round][ids.indexOf(from)] = value;
  const values = state.heard[state.round].filter((it) => it !== null);
  if (values.length < ids.length - (settings.bug === 'small quorum' ? 2 * f : f)) return;
  const [min, max] = rangeOf(values);
  state.value = (min + max) / 2;
  state.heard[state.round++] = [];
  if (state.round === settings.rounds) node.decide(state.value);
  else announce(node);
}
