// Averaging on a ring. Each node and its successor move their values toward each other, which preserves the sum of all values.
/** @satisfies {import('murmuration/protocol').Protocol<{ value: number, round: number }, { kind: string, value: number }>} */
export default {
  state: ({ input }) => ({ value: input, round: 0 }),

  start(node) {
    node.after(node.settings.everyMs, 'push');
  },

  timer(node) {
    const { state, settings, ids } = node;
    if (state.round === settings.rounds) return node.decide(state.value);
    const next = ids[(ids.indexOf(node.id) + 1) % ids.length];
    node.send(next, { kind: 'offer', value: state.value });
    state.round += 1;
    node.after(settings.everyMs, 'push');
  },

  message(node, { kind, value }, from) {
    const { state } = node;
    if (kind === 'give') {
      state.value += value;
    } else {
      // If all offers arrived at once, moving half of the difference would only swap alternating values.
      const moved = (state.value - value) / 4;
      state.value -= moved;
      node.send(from, { kind: 'give', value: moved });
    }
  },

  checks: {
    'sum is kept': ({ nodes }) => {
      const lost = nodes.reduce((sum, { input, state }) => sum + input - (state?.value ?? 0), 0);
      return (
        Math.abs(lost) < 1e-9 ||
        `The sum of the values differs from the sum of the inputs by ${lost}`
      );
    },
  },
};
