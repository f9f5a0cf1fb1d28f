// A Byzantine strategy that works with any message format. It finds the values in a message, raises them for some
// peers, and lowers them for the rest, usually by between 0.001 and 1,000,000. In some runs, the false value is so
// large that adding an honest value to it has no effect in floating point.
export default {
  state: (node) => ({
    by: node.random() < 0.2 ? 1e20 : 10 ** (9 * node.random() - 3),
    side: node.pick([0, 1]),
  }),

  send(node, message, to) {
    const { by, side } = node.state;
    const shift = node.peers.indexOf(to) % 2 === side ? by : -by;
    const lie = (value) => (Math.abs(value - node.input) <= 5 ? value + shift : value);
    const distort = (_, part) => {
      if (typeof part === 'string')
        return part.replaceAll(/-?\d{3,}(?:\.\d+)?/g, (digits) =>
          lie(Number(digits)) === Number(digits) ? digits : lie(Number(digits)),
        );
      return typeof part === 'number' ? lie(part) : part;
    };
    node.send(to, JSON.parse(JSON.stringify(message), distort));
  },
};
