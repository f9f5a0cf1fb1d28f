/** In some runs, every message takes the full 20 ms that the task allows. */
const delay = (draw) => (draw.number(1, 4) === 1 ? 20 : { min: 1, max: draw.number(5, 20) });

export default {
  title: 'Tell everybody, pay once',
  minutes: 40,
  idea: 'A rumor is large, but saying that you have it is cheap. Announce it, and let those who lack it ask. Then each node gets it about once, and any node can help when the first one dies.',
  task: 'A client gives n1 a text of 8,000 characters. If any living node has it, all must decide on it within 2 s. Messages take up to 20 ms, one in ten is lost, and one of eight nodes may die. All messages together may be as large as 3 copies of the text per receiver.',

  experiment: (draw) => {
    const atMs = draw.number(1, 100);
    const requests = [{ atMs, node: 'n1', name: 'publish', args: draw.text(8000) }];
    return {
      nodes: { count: 8 },
      protocol: { f: 1, forMs: atMs + 2000, requests },
      network: { delayMs: delay(draw), loss: 0.1 },
    };
  },
  worlds: {
    'one message in ten is lost': {},
    'the same, and one node dies while it sends': (draw) => {
      const node = draw.pick(['n1', `n${draw.number(1, 8)}`]);
      // If n1 never got the text, there would be nothing to check.
      if (node !== 'n1' && draw.pick([true, false]))
        return { faults: { schedule: [{ fault: 'crash', nodes: [node], atMs: 0 }] } };
      return { faults: { plan: [{ node, afterSends: draw.number(1, 20) }] } };
    },
  },
  runs: 60,
  hints: {
    'if a living node has the text, all have it': [
      {
        when: ({ reason }) => /did not decide it|something other/.test(reason),
        hints: [
          'As soon as a node has the whole text, it should call decide with exactly that text.',
        ],
      },
      'Did the text reach the nodes that never decided? If not, which node could have helped?',
      'A node that has the text keeps telling the others, with a timer (after), until it knows that they have it.',
    ],
    'the text is not sent too often': [
      'Which messages account for most of the bytes? Is the text ever sent to a node that has it already?',
      'Send a short "I have it" to all. A node that lacks the text asks one sender, and after a while another one.',
    ],
  },
  next: 'Your nodes never had to know who died. In "suspect", they must find out.',
};
