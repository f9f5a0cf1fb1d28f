const IDS = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];
const LIAR = { file: './liar.mjs' };

const liar = (draw, strategy) => ({ liars: { nodes: [draw.pick(IDS)], strategy } });

/** Far from the numbers of rounds, so that the liar can tell which is which. Often the number of digits changes there. */
const somewhere = (draw) =>
  draw.pick([
    draw.pick([-1, 1]) * draw.number(200.125, 5000, 0.25),
    draw.pick([997.625, -1002.375, 9997.625]),
  ]);

const plus = (low) => (step) => low + step;

/** Two camps that hear each other late. The liar is near both, and may tell each what keeps it away from the other. */
function twoCamps(draw) {
  const [between, middle, ms] = [draw.pick(IDS), somewhere(draw), draw.number(30, 60)];
  const honest = IDS.filter((id) => id !== between);
  const campOf = (id) => (id === between ? 'between' : ['here', 'there'][honest.indexOf(id) % 2]);
  const half = draw.pick([-2.5, 2.5]);
  const inputs = { here: middle - half, there: middle + half, between: middle };
  const regions = { here: [1, ms, 2], there: [ms, 1, 2], between: [2, 2, 1] };
  const nodes = Object.fromEntries(IDS.map((id) => [id, campOf(id)]));
  return {
    nodes: { inputs: IDS.map((id) => inputs[campOf(id)]) },
    network: { delayMs: { regions, jitter: 0.2, nodes } },
    faults: { liars: { nodes: [between], strategy: LIAR } },
  };
}

/** All messages to and from one honest node take 30 s. The run lasts long enough for that. */
function slowNode(draw) {
  const [slow, byzantine] = draw.shuffle(IDS);
  const nodes = Object.fromEntries(IDS.map((id) => [id, id === slow ? 'far' : 'near']));
  return {
    network: { delayMs: { regions: { near: [10, 30_000], far: [30_000, 10] }, jitter: 0, nodes } },
    faults: { liars: { nodes: [byzantine], strategy: 'equivocate' } },
    protocol: { sendsMax: 50_000 },
    master: { runMs: 3_000_000 },
  };
}

/** One node crashes, either before it sends anything or partway through its messages. */
function crash(draw) {
  const node = draw.pick(IDS);
  return draw.number(1, 4) === 1
    ? { schedule: [{ fault: 'crash', nodes: [node], atMs: 0 }] }
    : { plan: [{ node, afterSends: draw.number(1, draw.pick([5, 50])) }] };
}

/** The honest nodes that the failed check names, and the liar if the run has one. */
function rolesIn({ nodes }) {
  return {
    named: nodes.filter(({ isNamed, fate }) => isNamed && fate !== 'byzantine'),
    byzantine: nodes.find(({ fate }) => fate === 'byzantine'),
  };
}

function heardLiarTwice(run) {
  const { named, byzantine } = rolesIn(run);
  return named.some(({ heardTwice }) => heardTwice.includes(byzantine?.id));
}

/** The program without its comments. */
const codeOf = (source) => source.replaceAll(/\/\*[^]*?\*\/|(?:\/\/|#).*/g, '');

const sortsAsText = ({ source }) =>
  /\bexport\b/.test(source) && /\.(?:sort|toSorted)\(\s*\)/.test(codeOf(source));
const SORT_HINT =
  'Your program calls sort() without a comparator, which compares numbers as strings, so 1000 comes before 999. To sort numbers, write sort((a, b) => a - b).';

export default {
  title: 'Make the liar harmless',
  minutes: 20,
  from: 'rounds',
  idea: 'You cannot find out who lies, and you do not have to: a lie that falls between the values of two honest nodes does no harm.',
  task: 'The inputs are up to 5 apart. One of six nodes may die, or tell each of the others any number, and messages may arrive twice or take 30 s. Keep your number in node.state.value (Python: self.value). It must always lie within the inputs of the honest nodes, and their decisions must differ by at most 0.01. Where messages are quick, you have 20 s.',

  experiment: (draw) => ({
    nodes: { count: 6, inputs: draw.shuffle([0, 1, 2, 3, 4, 5]).map(plus(somewhere(draw))) },
    protocol: { f: 1, settings: { within: 0.01 } },
    network: { delayMs: { min: 1, max: draw.number(5, 20) } },
  }),
  worlds: {
    'all inputs are equal, and one node lies': (draw) => ({
      nodes: { inputs: Array(6).fill(somewhere(draw)) },
      faults: liar(draw, LIAR),
    }),
    'inputs differ, and some messages arrive twice': (draw) => ({
      faults: liar(draw, LIAR),
      network: { duplicate: 0.3 },
    }),
    'the liar stands between two camps': twoCamps,
    'one node pretends to have two inputs': (draw) =>
      draw.number(1, 4) === 1 ? slowNode(draw) : { faults: liar(draw, 'equivocate') },
    'one node dies while it sends': (draw) => ({ faults: crash(draw) }),
  },
  runs: 24,
  hints: {
    'values lie within the inputs of honest nodes': [
      {
        when: ({ reason }) => reason.includes('its value is undefined'),
        hints: [
          'The node has no value to check. Keep its current number in node.state.value (Python: self.value) from the start.',
        ],
      },
      { when: sortsAsText, hints: [SORT_HINT] },
      {
        when: heardLiarTwice,
        hints: [
          'The node received the same message from the liar twice. How many times did it count that value?',
          'Keep the values by sender: heard[round][sender].',
        ],
      },
      {
        when: (run) => rolesIn(run).byzantine !== undefined,
        hints: [
          'Which of the numbers that the node heard could be a lie? Could the node know that?',
          'Sort the values of a round, and leave out the f lowest and the f highest.',
          'Does one sender count twice? Keep the values by sender: heard[round][sender].',
          'Remove the extremes before you add anything up. Adding a huge number and subtracting it again loses precision.',
        ],
      },
      'Which numbers went into this value, and how did the node combine them?',
    ],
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
        when: (run) => sortsAsText(run) && run.nodes.some(({ sent }) => sent >= 10 * 5),
        hints: [SORT_HINT],
      },
      'If a node leaves out the extremes, fewer values remain. How much of the spread can one round leave?',
      'With the mean, a round can leave two thirds of the spread, so you need 16 rounds.',
      'Avoid the median: a liar can use it to keep two groups of nodes apart forever. Take the mean of the values that remain.',
    ],
    termination: [
      'How many values is the node waiting for?',
      'Wait for n - f values first. Then leave some out.',
    ],
  },
  next: 'Your program needs n > 5f; async-witness in docs/theory.md makes do with n > 3f. Continue with "stop".',
};
