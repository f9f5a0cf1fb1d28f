const IDS = ['n1', 'n2', 'n3', 'n4'];

/** Picks the message delay. In some runs, every message takes the full 20 ms that the task allows. */
const delay = (draw) => (draw.number(1, 4) === 1 ? 20 : { min: 1, max: draw.number(5, 20) });

/** Picks a time for a fault: at startup, during the first few heartbeats, or long after the nodes have stabilized. */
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

/** Extends the run past the last fault, so that the nodes have time to react to it. */
function withFaults(...schedule) {
  const forMs = Math.max(...schedule.map(({ atMs }) => atMs)) + 1500;
  // Scale the message limit with the run's length, so that nodes can send heartbeats at the same rate in a longer run.
  return { faults: { schedule }, protocol: { forMs, sendsMax: Math.max(5000, 2 * forMs) } };
}

export default {
  title: 'Detect crashed nodes',
  minutes: 45,
  idea: 'If you stop hearing from a node, it may have crashed, or your link to it may just be broken. Check with the other nodes before you declare it dead.',
  task: 'When a node crashes, every surviving node must declare it dead within one second by calling emit("dead", id). Never declare a live node dead. Any one of the four nodes may crash at any time, and any one link may be cut at any time. In runs without these faults, one message in ten may be lost. Messages take up to 20 ms.',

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
      'Why did the node think that its peer had crashed? Could another node have known that the peer was alive?',
      "Number your heartbeats, and forward the highest heartbeat number that you've seen for each node.",
      'A node is alive as long as its heartbeat number keeps increasing. Allow for several lost heartbeats in a row.',
    ],
    'every death is noticed within a second': [
      {
        when: ({ reason }) => reason.includes('only after'),
        hints: [
          'The node detected the crash, but too late. In total, how long does it wait after the last sign of life from a peer?',
          'The one-second limit has to cover your timeout, the interval between checks, and any messages that confirm the crash.',
        ],
      },
      {
        when: ({ faults }) => faults.includes('cut'),
        hints: [
          "A link is cut in this run. Is the node waiting to hear from a peer that it can't reach?",
          "Don't wait for every peer to confirm a crash. It's enough that no peer has recent news of the suspect.",
        ],
      },
      {
        when: ({ nodes }) => nodes.some(({ fate, sent }) => fate === 'crashed' && sent === 0),
        hints: [
          'The node crashed before it sent anything. When does your program start to suspect a node that it has never heard from?',
          'Treat the start of the run as the last sign of life from every node.',
        ],
      },
      "Why didn't the node suspect its crashed peer? Was the node still receiving something that looked like a sign of life?",
      "Old heartbeats can circulate forever. Only count a heartbeat as a sign of life if its number is higher than any you've seen for that node.",
    ],
  },
  next: 'That was the last challenge in this series. For more, try the Gossip Glomers challenges.',
};
