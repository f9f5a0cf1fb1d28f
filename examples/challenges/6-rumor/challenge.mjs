/** Picks the message delay. In some runs, every message takes the full 20 ms that the task allows. */
const delay = (draw) => (draw.number(1, 4) === 1 ? 20 : { min: 1, max: draw.number(5, 20) });

export default {
  title: 'Spread a rumor cheaply',
  minutes: 40,
  idea: "A rumor is expensive to send, but it's cheap to announce that you have it. So announce it, and let the nodes that are missing it request a copy. That way, each node receives the rumor about once, and any node that has it can take over if the original sender crashes.",
  task: 'A client sends 8,000 characters of text to n1. If any surviving node has the text, every surviving node must decide on it within 2 s. Messages take up to 20 ms to arrive, one in ten is lost (sometimes several in a row), and one of the eight nodes may crash. The total size of all messages must not exceed 3 copies of the text per receiver.',

  experiment: (draw) => {
    const atMs = draw.number(1, 100);
    const requests = [{ atMs, node: 'n1', name: 'publish', args: draw.text(8000) }];
    // Random loss almost never hits a whole broadcast, so a program that never retries would pass by luck.
    const burst = { fault: 'partition', nodes: ['n1'], atMs: atMs - 1, forMs: 3 };
    return {
      ...(draw.number(1, 6) === 1 && { faults: { schedule: [burst] } }),
      nodes: { count: 8 },
      protocol: { f: 1, forMs: atMs + 2000, requests },
      network: { delayMs: delay(draw), loss: 0.1 },
    };
  },
  worlds: {
    'one message in ten is lost': {},
    'the same, and one node dies while it sends': (draw) => {
      const node = draw.pick(['n1', `n${draw.number(1, 8)}`]);
      // Never crash n1 at startup, because it wouldn't receive the text and there would be nothing to check.
      if (node !== 'n1' && draw.pick([true, false]))
        return { faults: { schedule: [{ fault: 'crash', nodes: [node], atMs: 0 }] } };
      return { faults: { plan: [{ node, afterSends: draw.number(1, 20) }] } };
    },
  },
  runs: 60,
  hints: {
    'if a living node has the text, all have it': [
      {
        when: ({ reason }) => /didn't decide on it|something other/.test(reason),
        hints: [
          'As soon as a node has the whole text, it should call decide with exactly that text.',
        ],
      },
      'Did the text reach the nodes that never decided? If not, which node could have sent it to them, or tried again?',
      'Once a node has the text, it should keep announcing that until every other node has the text too. To set a timer, call after().',
    ],
    'the text is not sent too often': [
      'Which messages account for most of the bytes? Is the text ever sent to a node that already has it?',
      'Broadcast a short "I have it" message. A node that\'s missing the text should request it from one sender, and try another sender if the text doesn\'t arrive in time.',
    ],
  },
  next: 'So far, your nodes haven\'t had to know which node crashed. In "suspect", they have to find out.',
};
