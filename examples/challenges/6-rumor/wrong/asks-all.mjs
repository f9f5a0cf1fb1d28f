// Breaks: the text is not sent too often
// Requests the text from every node that announces it, so it receives many copies.
export default {
  state: () => ({ text: null, asked: false }),
  request: (node, { args }) => learn(node, args),
  timer(node) {
    node.broadcast({ have: true });
    node.after(100, 'announce');
  },
  message(node, { have, want, text }, from) {
    const { state } = node;
    if (text) learn(node, text);
    if (want) node.send(from, { text: state.text });
    if (have && state.text === null) {
      state.asked = true;
      node.send(from, { want: true });
    }
  },
};
function learn(node, text) {
  if (node.state.text !== null) return;
  node.state.text = text;
  node.decide(text);
  node.after(0, 'announce');
}
