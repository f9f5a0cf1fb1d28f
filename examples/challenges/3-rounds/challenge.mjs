const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Five numbers up to 4 apart, anywhere. */
function inputs(draw) {
  const low = draw.number(-1000, 1000, 0.01);
  const inner = [1, 2, 3].map((i) => draw.number(low + i - 0.4, low + i + 0.4, 0.01));
  return draw.shuffle([low, ...inner, draw.number(low + 3.6, low + 4, 0.01)]);
}

/** "Up to 4 apart" includes inputs that are close together, or equal. */
function closeInputs(draw) {
  const [low, apart] = [
    draw.pick([0, draw.number(-1000, 1000, 0.0001)]),
    draw.pick([0, 0.002, 0.05, 1]),
  ];
  return IDS.map(() => draw.number(low, low + apart, 0.0001));
}

/** With random delays, values meet by chance. Here three nodes rarely hear the other two in time. */
function twoRegions(draw, low, high) {
  const sides = draw.shuffle([0, 1, 0, 1, 0]);
  const [ms, values] = [draw.number(30, 60), draw.shuffle([low, high])];
  const nodes = Object.fromEntries(IDS.map((id, i) => [id, ['here', 'there'][sides[i]]]));
  return {
    nodes: { inputs: sides.map((side) => values[side]) },
    network: { delayMs: { regions: { here: [1, ms], there: [ms, 1] }, jitter: 0.2, nodes } },
  };
}

/** One node crashes, either before it sends anything or partway through its messages. */
function crash(draw) {
  const node = draw.pick(IDS);
  return draw.number(1, 4) === 1
    ? { schedule: [{ fault: 'crash', nodes: [node], atMs: 0 }] }
    : { plan: [{ node, afterSends: draw.number(1, draw.pick([4, 40])) }] };
}

/** Either exactly 30 s, which is the most that the task allows, or less with some jitter. */
const slowDelay = (draw) =>
  draw.pick([
    [30_000, 0],
    [draw.number(10_000, 27_000), 0.1],
  ]);

/**
 * All messages to and from one node take up to 30 s, and the run lasts long enough for that. The others agree without
 * the slow node. Its input is 4 away from theirs, so it needs the most rounds possible to catch up.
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
  title: 'Closer, round by round',
  minutes: 30,
  from: 'crash',
  idea: 'If a node may die and messages may take any time, no deterministic program can guarantee equal decisions. But they can be as close as you like: each exchange of numbers shrinks the spread.',
  task: 'The inputs are up to 4 apart. One of five nodes may die, or its messages may take 30 s. Make the decisions lie within the inputs and differ by at most 0.01. Where messages are quick, you have 20 s.',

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
          'Does the node round its value? The inputs may be very close together, or all equal, so a rounded value can fall outside them.',
        ],
      },
      'Which numbers went into this decision? If it is a mean, did the node divide by the number of values that it added up?',
    ],
    'decisions are close': [
      {
        when: ({ nodes }) => nodes.some(({ isNamed, sent }) => isNamed && sent >= 5 * 4),
        hints: [
          'With the mean, 5 rounds are enough; the midpoint needs 9. If you have so many: does each round take n - f values of one and the same round?',
          'Send the round with each value, and keep values by round. End a round by counting them, never by a timer.',
        ],
      },
      {
        when: ({ nodes }) => nodes.some(({ isNamed, sent }) => isNamed && sent >= 2 * 4),
        hints: [
          'A round may leave a quarter of the spread, or half with the midpoint. How many rounds does it take from 4 to 0.01?',
        ],
      },
      'Which numbers went into these two decisions?',
      'Work in rounds: send the round and your value, wait for n - f values of that round, and continue with their mean.',
      'Decide after a fixed number of rounds. Each leaves at most a quarter of the spread.',
    ],
    termination: [
      {
        when: ({ nodes }) => nodes.some(({ fate }) => fate === 'crashed'),
        hints: [
          'One node is dead. How many values is each of the others waiting for?',
          'Wait for n - f values of a round, including your own.',
        ],
      },
      'What is the node waiting for? Could that value have arrived before the node started the round it belongs to?',
      'Keep early values by round: heard[round]. When a round begins, all its values may be there already.',
      'Does the node count every value that it receives, even one that is 0 or equal to another?',
    ],
  },
  next: 'So far, every node tells the truth. In "liar", one does not.',
};
