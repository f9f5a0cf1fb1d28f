// Breaks: each decision rests on at least four inputs
// Waits up to 10 s for all five numbers, and then decides using whichever ones it has.
const finish = (node) => {
  const { state } = node;
  if (state.done) return;
  state.done = true;
  node.decide(state.heard.reduce((a, b) => a + b) / state.heard.length);
};
export default {
  state: ({ input }) => ({ heard: [input], done: false }),
  start(node) {
    node.broadcast({ value: node.input });
    node.after(10_000, 'give up');
  },
  message(node, { value }) {
    if (node.state.heard.push(value) === 5) finish(node);
  },
  timer: finish,
};
