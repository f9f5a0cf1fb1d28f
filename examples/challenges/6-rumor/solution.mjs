// A node that has the text keeps announcing it until every peer has it too. A node that's missing the text requests it
// from one of the announcers, and tries again at the next announcement if it gets no response.
const EVERY_MS = 60; // Longer than a round trip.

export default {
  state: () => ({ text: null, asks: false, have: [] }),

  request(node, { args }) {
    learn(node, args);
  },

  message(node, { kind, text }, from) {
    const { state } = node;
    if (kind === 'have') {
      if (!state.have.includes(from)) state.have.push(from);
      if (state.text === null && !state.asks) ask(node, from);
    }
    if (kind === 'ask') node.send(from, { kind: 'text', text: state.text });
    if (kind === 'text') learn(node, text);
  },

  timer(node, name) {
    if (name === 'ask') node.state.asks = false;
    else tell(node);
  },
};

function ask(node, peer) {
  node.state.asks = true;
  node.send(peer, { kind: 'ask' });
  node.after(EVERY_MS, 'ask');
}

function learn(node, text) {
  if (node.state.text !== null) return;
  node.state.text = text;
  node.decide(text);
  tell(node);
}

/** Announces the text to every peer the first time, and after that only to peers that may lack it. */
function tell(node) {
  const { state, peers } = node;
  const lacking = state.told ? peers.filter((peer) => !state.have.includes(peer)) : peers;
  for (const peer of lacking) node.send(peer, { kind: 'have' });
  state.told = true;
  node.after(EVERY_MS, 'tell');
}
