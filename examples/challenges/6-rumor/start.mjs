// The node that gets the text from the client broadcasts it once.
export default {
  state: () => ({ text: null }),

  // Called when a client gives this node the text.
  request(node, { args }) {
    learn(node, args);
    node.broadcast({ text: args });
  },

  message(node, { text }) {
    learn(node, text);
  },
};

function learn(node, text) {
  if (node.state.text !== null) return;
  node.state.text = text;
  node.decide(text);
}
