const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Returns five numbers at most 4 apart. Their signs or digit counts sometimes differ, to catch string sorting. */
function inputs(draw) {
  const low = draw.pick([draw.number(-1000, 1000, 0.01), draw.pick([-102, -2, 8, 98])]);
  const inner = [1, 2, 3].map((i) => draw.number(low + i - 0.4, low + i + 0.4, 0.01));
  return draw.shuffle([low, ...inner, draw.number(low + 3.6, low + 4, 0.01)]);
}

/** Returns small integers, so that zeros and equal inputs are likely. */
const smallInputs = (draw) => IDS.map(() => draw.number(0, 3));

/** Returns a fault that crashes one node, either at startup or after it has sent some messages. */
function crash(draw) {
  const node = draw.pick(IDS);
  return draw.number(1, 4) === 1
    ? { schedule: [{ fault: 'crash', nodes: [node], atMs: 0 }] }
    : { plan: [{ node, afterSends: draw.number(1, 4) }] };
}

/** Returns a delay and its jitter: either exactly 30 s (the maximum in the task), or a shorter delay with jitter. */
const slowDelay = (draw) =>
  draw.pick([
    [30_000, 0],
    [draw.number(10_000, 27_000), 0.1],
  ]);

/** Delays all messages to and from one node by up to 30 s, and extends the run to allow for that. */
function slowNode(draw, ids) {
  const [slow, [ms, jitter]] = [draw.pick(ids), slowDelay(draw)];
  const nodes = Object.fromEntries(ids.map((id) => [id, id === slow ? 'far' : 'near']));
  return {
    network: { delayMs: { regions: { near: [10, ms], far: [ms, 10] }, jitter, nodes } },
    protocol: { sendsMax: 50_000 },
    master: { runMs: 100 * ms },
  };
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
  title: "Don't wait for crashed nodes",
  minutes: 10,
  from: 'hello',
  idea: 'A crashed node looks just like a slow one, so a node that waits to hear from every other node may wait forever. If up to f of the n nodes can crash, you can only count on hearing from n - f of them.',
  task: 'One of the five nodes may crash at any time, even in the middle of a broadcast, or its messages may take 30 s to arrive. Make every surviving node decide on the mean of at least four of the five inputs. You can use the median, midpoint, minimum, or maximum instead, as long as all nodes use the same rule. In runs where messages are fast, the nodes must decide within 20 s.',

  experiment: (draw) => ({
    nodes: { count: 5, inputs: inputs(draw) },
    protocol: { f: 1 },
    network: { delayMs: { min: 1, max: draw.number(5, 20) } },
  }),
  worlds: {
    'no node fails': (draw) =>
      draw.number(1, 3) === 1 ? { nodes: { inputs: smallInputs(draw) } } : {},
    'one node dies while it sends': (draw) => ({ faults: crash(draw) }),
    'one node is very slow': (draw) => slowNode(draw, IDS),
  },
  runs: 30,
  hints: {
    termination: [
      {
        when: ({ nodes }) => nodes.some(({ isNamed, heard }) => isNamed && heard === 4),
        hints: [
          "A node heard from the other four and still didn't decide. What is it waiting for?",
          'Does the node count every value that it receives, including zeros and repeated values?',
        ],
      },
      'What is the node still waiting for at the end of this run? Can it tell that the message will never arrive?',
      "A node's f field is the maximum number of nodes that can crash. Wait for n - f numbers, including the node's own.",
    ],
    'each decision rests on at least four inputs': [
      { when: sortsAsText, hints: [SORT_HINT] },
      {
        when: ({ nodes }) => nodes.some(({ isNamed, heard }) => isNamed && heard >= 3),
        hints: [
          'The node heard from enough nodes. Does it count each number exactly once, including its own?',
          'Divide the sum by the number of values that the node has, not by the number of nodes.',
        ],
      },
      {
        when: ({ nodes }) => nodes.some(({ isNamed, decidedOnTimer }) => isNamed && decidedOnTimer),
        hints: [
          'The node decided when a timer fired, before it had heard from three other nodes. Can it tell a slow node from a crashed one?',
          'No timeout is long enough for every network. Wait for n - f numbers, however long that takes.',
        ],
      },
      'How many numbers did the node have when it decided?',
      "Wait for n - f numbers, including the node's own, and then take their mean.",
    ],
    'decisions lie within the inputs': [
      'Which numbers went into this decision? If the node took a mean, did it divide by the number of values that it added up?',
    ],
  },
  next: 'Your nodes all decide now, but on different numbers. In "rounds", you\'ll bring their decisions closer together.',
};
