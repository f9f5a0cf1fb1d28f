const fiveTimes = (next) => Array.from({ length: 5 }, next);

/** Whether a node that failed the check divided the sum of all inputs by something other than five. */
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
  title: 'Hear from every node',
  minutes: 5,
  idea: 'A node never blocks. It runs a handler when it starts and whenever a message arrives, and it stores anything that it needs later in its state.',
  task: 'Each of five nodes starts with a number. Make every node decide on the mean of all five numbers. A message can take up to 30 s to arrive. In runs where messages are fast, the nodes must decide within 20 s.',

  experiment: (draw) => ({
    nodes: { count: 5, inputs: fiveTimes(() => draw.number(0, 100)) },
    network: { delayMs: { min: 1, max: draw.number(5, 20) } },
  }),
  worlds: {
    // Sometimes use a narrow range of inputs, to make zeros and equal inputs likely.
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
          'Every node heard from the other four. How many numbers is it waiting for, and does it count its own?',
          "A node doesn't receive its own broadcast, so start by storing its own number.",
          'Does the node count every value that it receives, including zeros and repeated values?',
        ],
      },
      'In which handler does a node find out that it has heard from every other node?',
      'Once a node has node.ids.length numbers, call decide with their mean.',
    ],
    'every decision is the mean of all inputs': [
      {
        when: (run) =>
          hasWrongDivisor(run) && run.nodes.every(({ isNamed, heard }) => !isNamed || heard === 4),
        hints: [
          'The node heard from the other four. How many numbers did it add up, and what did it divide the sum by?',
          "Add up all five numbers and divide by node.ids.length. Note that node.peers doesn't include the node itself.",
        ],
      },
      {
        when: ({ nodes }) => nodes.some(({ isNamed, heard }) => isNamed && heard === 4),
        hints: [
          'The node heard from the other four. Does it give equal weight to all five numbers, including its own?',
          'Store all five numbers, and wait until the end to divide their sum by five.',
        ],
      },
      'How many numbers did the node have when it decided?',
      'Wait to decide until the node has a number from every node, including itself.',
    ],
  },
  next: 'Your program assumes that every node sends its number. In "crash", one node may crash before it does.',
};
