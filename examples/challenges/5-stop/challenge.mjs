const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];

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
    : { plan: [{ node, afterSends: draw.number(1, draw.pick([12, 12, 60])) }] };
}

/** Returns a delay and its jitter: either exactly 30 s (the maximum in the task), or a shorter delay with jitter. */
const slowDelay = (draw) =>
  draw.pick([
    [30_000, 0],
    [draw.number(10_000, 27_000), 0.1],
  ]);

/**
 * Delays all messages to and from one node by up to 30 s, and extends the run to allow for that.
 * @param farthest A node whose messages reach the slow node last.
 */
function slowNode(draw, ids, farthest) {
  const [slow, [ms, jitter]] = [draw.pick(ids), slowDelay(draw)];
  const regionOf = (id) => (id === slow ? 'far' : id === farthest ? 'beyond' : 'near');
  const nodes = Object.fromEntries(ids.map((id) => [id, regionOf(id)]));
  const near = farthest === undefined ? ms : ms / 2;
  const regions = { near: [10, near, 10], far: [near, 10, ms], beyond: [10, ms, 10] };
  return {
    network: { delayMs: { regions, jitter, nodes } },
    protocol: { sendsMax: 50_000 },
    master: { runMs: 100 * ms },
  };
}

/** Whether the two nodes that disagree stopped at different times, and an extreme input skewed a decision. */
function followedAnOutlier({ nodes }) {
  const inputs = nodes.map(({ input }) => input).toSorted((a, b) => a - b);
  const named = nodes.filter(({ isNamed }) => isNamed);
  return (
    new Set(named.map(({ sent }) => sent)).size > 1 &&
    named.some(({ decision }) => decision < inputs[1] - 0.001 || decision > inputs.at(-2) + 0.001)
  );
}

/** Strips the comments from a program. */
const codeOf = (source) => source.replaceAll(/\/\*[^]*?\*\/|(?:\/\/|#).*/g, '');

/** Whether the program sorts without a comparator, and doing so would put these inputs in the wrong order. */
function sortsAsText({ source, nodes }) {
  const sorted = nodes.map(({ input }) => input).toSorted((a, b) => a - b);
  const isMisordered = sorted.some((input, i) => i > 0 && String(sorted[i - 1]) > String(input));
  return (
    isMisordered && /\bexport\b/.test(source) && /\.(?:sort|toSorted)\(\s*\)/.test(codeOf(source))
  );
}
const SORT_HINT =
  'Your program calls sort() without a comparator, which compares numbers as strings, so 1000 comes before 999. To sort numbers, write sort((a, b) => a - b).';

export default {
  title: 'Know when to stop',
  minutes: 45,
  from: 'rounds',
  idea: 'No node can count on seeing every value, so no node can tell when the values are close enough. But after the first exchange, a node can work out how many rounds it needs. Nodes will stop at different times, so each node must announce its final value.',
  task: 'The inputs may be a trillion apart or almost equal. One of the five nodes may crash, or its messages may take 30 s to arrive. Make the nodes decide on values that are within the range of the inputs and at most 0.01 apart. If the inputs are at most 0.03 apart, the nodes must average no more than 4 broadcasts each. In runs where messages are fast, the nodes must decide within 20 s.',

  experiment: (draw) => ({
    nodes: { count: 5 },
    protocol: { f: 1, settings: { within: 0.01 } },
    network: { delayMs: { min: 1, max: draw.number(5, 20) } },
  }),
  worlds: {
    'the inputs are 0.03 apart': (draw) => {
      const low = draw.pick([0, draw.number(-1000, 1000, 0.001)]);
      // Stay just below 0.03, because a floating-point difference can exceed the exact one.
      const apart = draw.pick([0, 0.002, 0.02, 0.029, 0.029]);
      const inner = [1, 2, 3].map(() => draw.number(0, apart, 0.001));
      const inputs = [0, ...inner, apart].map((offset) => Number((low + offset).toFixed(3)));
      return { nodes: { inputs: draw.shuffle(inputs) } };
    },
    'only one input differs, and a node crashes or is slow': (draw) => {
      const most = draw.number(-1000, 1000, 0.25);
      const other = most + draw.pick([-1, 1]) * draw.pick([4, 4, 1000, 1e12]);
      const inputs = draw.shuffle([most, most, most, most, other]);
      const outlier = IDS[inputs.indexOf(other)];
      const trouble = draw.pick([true, true, false])
        ? { faults: crash(draw) }
        : slowNode(draw, IDS, outlier);
      return { nodes: { inputs }, ...trouble };
    },
    'the inputs are up to a trillion apart, and some nodes are far away': (draw) => {
      const [low, apart] = [draw.number(-1e6, 1e6), draw.pick([0.2, 0.9, 1e3, 1e6, 1e12, 1e12])];
      const regions = twoRegions(draw, low, low + apart);
      return draw.pick([true, true, false]) ? regions : { ...regions, ...slowNode(draw, IDS) };
    },
  },
  runs: 60,
  hints: {
    'nodes stop early when the inputs are close': [
      'Two rounds are enough when the inputs are this close. How could a node figure that out?',
      'After round 0, take the spread of the values that the node received. How many times do you have to divide it by 4 to reach 0.01?',
    ],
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
      { when: sortsAsText, hints: [SORT_HINT] },
      {
        when: followedAnOutlier,
        hints: [
          'One of these two nodes stopped earlier than the other, and one of the decisions was pulled toward the lowest or highest input. Did the node that stopped early ever see that input?',
          'If every node discards the f lowest and the f highest values in round 0, the remaining values are within the range that each node saw.',
        ],
      },
      'Each round cuts the spread to a quarter or less. How many rounds do these inputs need?',
      'Round up when you calculate how many rounds you need, and start counting after round 0.',
      'Other nodes may have seen a wider spread. If every node discards the f lowest and the f highest values in round 0, the remaining values are within the range that each node saw.',
    ],
    termination: [
      {
        when: ({ nodes }) => nodes.some(({ decision }) => decision !== null),
        hints: [
          "Some nodes decided, but others didn't. Are the undecided nodes still waiting for a node that has stopped?",
          "Mark a node's last message as final, so that the other nodes can reuse that message's value in all later rounds.",
        ],
      },
      'Is the node waiting for more than n - f values, or does it never reach its last round?',
      "Check how many rounds a node plans when the values that it saw are equal or almost equal. The logarithm of 0 isn't finite.",
      'Does the node count every value that it receives, including zeros and repeated values?',
    ],
  },
  next: 'Your nodes now know when they\'re done. In "rumor", one node has to spread a large message to all the others.',
};
