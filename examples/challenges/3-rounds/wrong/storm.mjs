// Breaks: no-errors
// Responds to every message with a broadcast, so the number of messages grows without bound.
export default {
  start(node) {
    node.broadcast(node.input);
  },
  message(node, value) {
    node.broadcast((node.input + value) / 2);
  },
};
