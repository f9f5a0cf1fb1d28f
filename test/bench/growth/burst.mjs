// n1 sends `settings.count` messages in one step, and the check fails so that the report draws that step.
export default {
  start(node) {
    if (node.id === 'n1') for (let i = 0; i < node.settings.count; i++) node.send('n2', { i });
  },
  message() {},
  checks: { fails: () => false },
};
