const IDS = ['n1', 'n2', 'n3', 'n4', 'n5'];

/** Five numbers up to 4 apart: anywhere, or where their sign or their number of digits changes. */
function inputs(draw) {
  const low = draw.pick([draw.number(-1000, 1000, 0.01), draw.pick([-102, -2, 8, 98])]);
  const inner = [1, 2, 3].map((i) => draw.number(low + i - 0.4, low + i + 0.4, 0.01));
  return draw.shuffle([low, ...inner, draw.number(low + 3.6, low + 4, 0.01)]);
}

/** Small integers, so that zeros and equal inputs are likely. */
const smallInputs = (draw) => IDS.map(() => draw.number(0, 3));

/** One node crashes, either before it sends anything or partway through its messages. */
function crash(draw) {
  const node = draw.pick(IDS);
  return draw.number(1, 4) === 1
    ? { schedule: [{ fault: 'crash', nodes: [node], atMs: 0 }] }
    : { plan: [{ node, afterSends: draw.number(1, 4) }] };
}

/** Either exactly 30 s, which is the most that the task allows, or less with some jitter. */
const slowDelay = (draw) =>
  draw.pick([
    [30_000, 0],
    [draw.number(10_000, 27_000), 0.1],
  ]);

/** All messages to and from one node take up to 30 s. The run lasts long enough for that. */
function slowNode(draw, ids) {
  const [slow, [ms, jitter]] = [draw.pick(ids), slowDelay(draw)];
  const nodes = Object.fromEntries(ids.map((id) => [id, id === slow ? 'far' : 'near']));
  return {
    network: { delayMs: { regions: { near: [10, ms], far: [ms, 10] }, jitter, nodes } },
    protocol: { sendsMax: 50_000 },
    master: { runMs: 100 * ms },
  };
}

/** The program without its comments. */
const codeOf = (source) => source.replaceAll(/\/\*[^]*?\*\/|(?:\/\/|#).*/g, '');

/** Whether the program sorts without a comparator, and that puts these inputs in the wrong order. */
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
  title: 'Do not wait for the dead',
  minutes: 10,
  from: 'hello',
  idea: 'A dead node looks just like a slow one, so a node that waits for all may wait forever. If f of n nodes may die, you can count on only n - f.',
  task: 'One of five nodes may die at any time, even in the middle of a broadcast, or its messages may take 30 s. Make all living nodes decide on the mean of at least four of the five inputs. Their median, midpoint, minimum or maximum will do too, if all nodes use the same rule. Where messages are quick, you have 20 s.',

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
          'A node heard from all four others and still did not decide. What is it waiting for?',
          'Does the node count every value that it receives, even one that is 0 or equal to another?',
        ],
      },
      'What is the node still waiting for at the end of this run? Can it know that it waits in vain?',
      'The field f of a node says how many may die. Wait for n - f numbers, including your own.',
    ],
    'each decision rests on at least four inputs': [
      { when: sortsAsText, hints: [SORT_HINT] },
      {
        when: ({ nodes }) => nodes.some(({ isNamed, heard }) => isNamed && heard >= 3),
        hints: [
          'The node had heard enough. Does each number, its own included, count exactly once?',
          'Divide the sum by how many numbers the node has, not by how many nodes there are.',
        ],
      },
      {
        when: ({ nodes }) => nodes.some(({ isNamed, decidedOnTimer }) => isNamed && decidedOnTimer),
        hints: [
          'The node decided when a timer fired, before it had heard from three others. Can it tell a slow node from a dead one?',
          'No timeout is long enough for every network. Wait for n - f numbers, however long that takes.',
        ],
      },
      'How many numbers had the node heard when it decided?',
      'Wait for n - f numbers, including your own. Then take their mean.',
    ],
    'decisions lie within the inputs': [
      'Which numbers went into this decision? If it is a mean, did the node divide by the number of values that it added up?',
    ],
  },
  next: 'All nodes decide now, but on different numbers. In "rounds", they come closer.',
};
