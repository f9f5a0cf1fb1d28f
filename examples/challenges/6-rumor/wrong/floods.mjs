// Breaks: the text is not sent too often
// Every node broadcasts the text three times to make up for lost messages.
export default {
  state: () => ({ text: null, times: 0 }),
  request(node, { args }) {
    learn(node, args);
  },
  message(node, { text }) {
    learn(node, text);
  },
  timer(node) {
    node.broadcast({ text: node.state.text });
    node.state.times += 1;
    if (node.state.times < 3) node.after(50, 'again');
  },
};

function learn(node, text) {
  if (node.state.text !== null) return;
  node.state.text = text;
  node.decide(text);
  node.after(0, 'again');
}
