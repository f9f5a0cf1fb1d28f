const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Returns five numbers that are at most 4 apart, in a randomly chosen range. */
function inputs(draw) {
  const low = draw.number(-1000, 1000, 0.01);
  const inner = [1, 2, 3].map((i) => draw.number(low + i - 0.4, low + i + 0.4, 0.01));
  return draw.shuffle([low, ...inner, draw.number(low + 3.6, low + 4, 0.01)]);
}

/** Returns inputs that are equal or very close together, which the task's "at most 4 apart" also allows. */
function closeInputs(draw) {
  const [low, apart] = [
    draw.pick([0, draw.number(-1000, 1000, 0.0001)]),
    draw.pick([0, 0.002, 0.05, 1]),
  ];
  return IDS.map(() => draw.number(low, low + apart, 0.0001));
}

/**
 * Splits the nodes into two distant regions of three and two nodes, so that messages between regions usually arrive
 * late. With purely random delays, the values could converge by luck.
 */
function twoRegions(draw, low, high) {
  const sides = draw.shuffle([0, 1, 0, 1, 0]);
  const [ms, values] = [draw.number(30, 60), draw.shuffle([low, high])];
  const nodes = Object.fromEntries(IDS.map((id, i) => [id, ['here', 'there'][sides[i]]]));
  return {
    nodes: { inputs: sides.map((side) => values[side]) },
    network: { delayMs: { regions: { here: [1, ms], there: [ms, 1] }, jitter: 0.2, nodes } },
  };
}

/** Returns a fault that crashes one node, either at startup or after it has sent some messages. */
function crash(draw) {
  const node = draw.pick(IDS);
  return draw.number(1, 4) === 1
    ? { schedule: [{ fault: 'crash', nodes: [node], atMs: 0 }] }
    : { plan: [{ node, afterSends: draw.number(1, draw.pick([4, 40])) }] };
}

/** Returns a delay and its jitter: either exactly 30 s (the maximum in the task), or a shorter delay with jitter. */
const slowDelay = (draw) =>
  draw.pick([
    [30_000, 0],
    [draw.number(10_000, 27_000), 0.1],
  ]);

/**
 * Delays all messages to and from one node by up to 30 s, and extends the run to allow for that. The other nodes agree
 * without the slow node. The slow node's input differs from theirs by 4, so it takes the most rounds to catch up.
 */
function slowNode(draw, low, high) {
  const [slow, [ms, jitter]] = [draw.number(0, 4), slowDelay(draw)];
  const [outlier, common] = draw.shuffle([low, high]);
  const values = IDS.map((_, i) => (i === slow ? outlier : common));
  const nodes = Object.fromEntries(IDS.map((id, i) => [id, i === slow ? 'far' : 'near']));
  return {
    nodes: { inputs: values },
    network: { delayMs: { regions: { near: [10, ms], far: [ms, 10] }, jitter, nodes } },
    protocol: { sendsMax: 50_000 },
    master: { runMs: 100 * ms },
  };
}

export default {
  title: 'Converge round by round',
  minutes: 30,
  from: 'crash',
  idea: 'If a node can crash and messages can be delayed indefinitely, no deterministic program can guarantee identical decisions. But the decisions can be as close as you like, because each exchange of values shrinks the spread (the gap between the highest and lowest value).',
  task: 'The inputs are at most 4 apart. One of the five nodes may crash, or its messages may take 30 s to arrive. Make the nodes decide on values that are within the range of the inputs and at most 0.01 apart. In runs where messages are fast, the nodes must decide within 20 s.',

  experiment: (draw) => ({
    nodes: { count: 5, inputs: inputs(draw) },
    protocol: { f: 1, settings: { within: 0.01 } },
    network: { delayMs: { min: 1, max: draw.number(5, 20) } },
  }),
  worlds: {
    'no node fails': (draw) =>
      draw.pick([true, false]) ? {} : { nodes: { inputs: closeInputs(draw) } },
    'some nodes are far away': (draw) => {
      const low = draw.pick([0, draw.number(-1000, 1000, 0.25)]);
      return draw.pick([twoRegions, twoRegions, slowNode])(draw, low, low + 4);
    },
    'one node dies while it sends': (draw) => ({ faults: crash(draw) }),
  },
  runs: 40,
  hints: {
    'decisions lie within the inputs': [
      {
        when: ({ source, nodes }) =>
          /\b(?:round|trunc|toFixed|toPrecision)\(/.test(source) &&
          nodes.some(({ isNamed, decision }) => isNamed && /^-?\d+(?:\.\d{1,3})?$/.test(decision)),
        hints: [
          'Does the node round its value? The inputs can be equal or very close together, so a rounded value can fall outside their range.',
        ],
      },
      'Which numbers went into this decision? If the node took a mean, did it divide by the number of values that it added up?',
    ],
    'decisions are close': [
      {
        when: ({ nodes }) => nodes.some(({ isNamed, sent }) => isNamed && sent >= 5 * 4),
        hints: [
          'You need 5 rounds if you use the mean, or 9 if you use the midpoint. If you already run that many, does each round use n - f values that all come from that round?',
          'Send the round number with each value, and store the values by round. End a round when you have enough values, never when a timer fires.',
        ],
      },
      {
        when: ({ nodes }) => nodes.some(({ isNamed, sent }) => isNamed && sent >= 2 * 4),
        hints: [
          'In the worst case, a round only cuts the spread to a quarter (or to half, if you use the midpoint). How many rounds does it take to shrink a spread of 4 to 0.01?',
        ],
      },
      'Which numbers went into these two decisions?',
      'Work in rounds. Send the round number and your value, wait for n - f values from that round, and use their mean as your next value.',
      'Decide after a fixed number of rounds. Each round cuts the spread to a quarter or less.',
    ],
    termination: [
      {
        when: ({ nodes }) => nodes.some(({ fate }) => fate === 'crashed'),
        hints: [
          'One node crashed. How many values is each surviving node waiting for?',
          "In each round, wait for n - f values, including the node's own.",
        ],
      },
      'Which value is the node waiting for? Could that value have arrived early, while the node was still in a previous round?',
      'Store early values by round, in heard[round]. When a round starts, all of its values may already be there.',
      'Does the node count every value that it receives, including zeros and repeated values?',
    ],
  },
  next: 'So far, every node has been honest. In "liar", one node is Byzantine and sends false values.',
};
