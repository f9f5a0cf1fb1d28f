const fiveTimes = (next) => Array.from({ length: 5 }, next);

/** Whether a node that the check names decided on the sum of all inputs divided by something other than five. */
function hasWrongDivisor({ nodes }) {
  const sum = nodes.reduce((total, { input }) => total + input, 0);
  return nodes.some(
    ({ isNamed, decision }) =>
      isNamed &&
      sum !== 0 &&
      [1, 4, 6].some((divisor) => Math.abs(sum / divisor - decision) < 1e-9),
  );
}

export default {
  title: 'Everybody hears everybody',
  minutes: 5,
  idea: 'A node never waits. It acts when it starts and when a message arrives, and keeps in its state what it needs later.',
  task: 'Five nodes have a number each. Make each decide on the mean of all five. A message may take up to 30 s; where messages are quick, you have 20 s.',

  experiment: (draw) => ({
    nodes: { count: 5, inputs: fiveTimes(() => draw.number(0, 100)) },
    network: { delayMs: { min: 1, max: draw.number(5, 20) } },
  }),
  worlds: {
    // A narrow range makes zeros and equal inputs likely.
    'no node fails': (draw) =>
      draw.number(1, 3) === 1 ? { nodes: { inputs: fiveTimes(() => draw.number(0, 3)) } } : {},
    'messages take up to 30 s': (draw) => ({
      nodes: { inputs: fiveTimes(() => draw.number(-1000, 1000, 0.01)) },
      network: {
        delayMs: draw.number(1, 3) === 1 ? 30_000 : { min: 1, max: draw.number(10_000, 30_000) },
      },
      protocol: { sendsMax: 50_000 },
      master: { runMs: 600_000 },
    }),
  },
  runs: 20,
  hints: {
    termination: [
      {
        when: ({ nodes, source }) =>
          nodes.every(({ heard }) => heard === 4) &&
          /decide\(/.test(source.replaceAll(/(?:\/\/|#).*/g, '')),
        hints: [
          'Each node has heard all four others. How many numbers is it waiting for, and is its own among them?',
          'A broadcast does not reach its sender. Begin with your own number.',
          'Does the node count every value that it receives, even one that is 0 or equal to another?',
        ],
      },
      'In which handler does a node learn that it has heard everybody?',
      'When a node has as many numbers as there are ids, call decide with their mean.',
    ],
    'each decides on the mean of all inputs': [
      {
        when: (run) =>
          hasWrongDivisor(run) && run.nodes.every(({ isNamed, heard }) => !isNamed || heard === 4),
        hints: [
          'The node had heard all four others. What did it divide the sum by, and how many numbers are in that sum?',
          'Add up all five numbers, and divide by node.ids.length. node.peers leaves out the node itself.',
        ],
      },
      {
        when: ({ nodes }) => nodes.some(({ isNamed, heard }) => isNamed && heard === 4),
        hints: [
          'The node had heard all four others. Does each of the five numbers, its own included, count exactly as much as any other?',
          'Keep all five numbers, and divide their sum by five only at the end.',
        ],
      },
      'How many numbers did the node know when it decided?',
      'Decide when there is a number for each of the ids, including your own.',
    ],
  },
  next: 'Your program trusts that every node speaks. In "crash", one does not.',
};
