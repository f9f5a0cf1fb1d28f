const IDS = ['n1', 'n2', 'n3', 'n4'];

/** In some runs, every message takes the full 20 ms that the task allows. */
const delay = (draw) => (draw.number(1, 4) === 1 ? 20 : { min: 1, max: draw.number(5, 20) });

/** "At any time" includes the very start, the first few heartbeats, and long after the nodes have settled down. */
function anyTime(draw) {
  const [min, max] = draw.pick([
    [0, 0],
    [1, 200],
    [200, 1400],
    [200, 1400],
    [200, 1400],
    [4000, 8000],
  ]);
  return draw.number(min, max);
}

const crash = (draw) => ({ fault: 'crash', nodes: [draw.pick(IDS)], atMs: anyTime(draw) });

function cut(draw) {
  const [a, b] = draw.shuffle(IDS);
  return { fault: 'cut', edges: [`${a} <> ${b}`], atMs: anyTime(draw) };
}

/** The run continues after the last fault, so that the nodes have time to react to it. */
function withFaults(...schedule) {
  const forMs = Math.max(...schedule.map(({ atMs }) => atMs)) + 1500;
  // The message limit grows with the run, so that it allows the same heartbeat rate.
  return { faults: { schedule }, protocol: { forMs, sendsMax: Math.max(5000, 2 * forMs) } };
}

export default {
  title: 'Silence is no proof',
  minutes: 45,
  idea: 'A node that you cannot hear may be dead, or only the link between you may be broken. Ask others before you accuse it.',
  task: 'Declare a dead node dead within a second, with emit("dead", id). Never accuse a living one. Any one of the four nodes may die at any time, and any one link may be cut at any time. In runs without these faults, one message in ten may be lost. Messages take up to 20 ms.',

  experiment: (draw) => ({
    nodes: { count: 4 },
    protocol: { f: 1 },
    network: { delayMs: delay(draw) },
  }),
  worlds: {
    'one node dies': (draw) => withFaults(crash(draw)),
    'one link is cut': (draw) => withFaults(cut(draw)),
    'one link is cut, and one node dies': (draw) => withFaults(cut(draw), crash(draw)),
    'one message in ten is lost': { protocol: { forMs: 1600 }, network: { loss: 0.1 } },
  },
  runs: 30,
  hints: {
    'no living node is declared dead': [
      'Why did the node think that the accused one was dead? Could another node have known better?',
      'Number your heartbeats, and pass on the highest number that you know of each node.',
      'A node is alive as long as its number grows. Allow for several lost heartbeats in a row.',
    ],
    'every death is noticed within a second': [
      {
        when: ({ reason }) => reason.includes('only after'),
        hints: [
          'The node did notice, but too late. What do its waits add up to, from the last sign of life on?',
          'The second has to cover the silence, the time between two looks, and the messages that confirm it.',
        ],
      },
      {
        when: ({ nodes }) => nodes.some(({ fate, sent }) => fate === 'crashed' && sent === 0),
        hints: [
          'The node died before it sent anything. When does your program start to suspect a node that it has never heard from?',
          'Treat the start of the run as the last sign of life from every node.',
        ],
      },
      'Why did the node not suspect the dead one? Did anything still look like a sign of life?',
      'Old news can circle forever. Only a higher number than before is a sign of life.',
    ],
  },
  next: 'That was the last challenge of this series. Gossip Glomers has more.',
};
