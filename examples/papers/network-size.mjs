// In each epoch, one node starts with 1 and the others with 0, so averaging gives every node 1 / size.
// A newcomer sits out the epoch in which it joins.
export default {
  state: () => ({ epoch: null, value: 0 }),

  start(node) {
    const { cycleMs, epochMs } = node.settings;
    if (node.founders.includes(node.id)) beginEpoch(node);
    node.after(epochMs - (node.now % epochMs), 'epoch');
    node.after(node.random() * cycleMs, 'cycle');
  },

  timer(node, name) {
    const { epoch, value } = node.state;
    node.after(node.settings[`${name}Ms`], name);
    if (name === 'epoch') beginEpoch(node);
    if (epoch === null) return;
    if (name === 'epoch') node.emit('estimate', { epoch, size: 1 / value });
    else node.send(node.pick(node.up), { epoch, offer: value });
  },

  // Each side applies the same change with opposite signs, so overlapping exchanges keep the sum.
  message(node, { epoch, offer, change }, from) {
    if (epoch !== node.state.epoch) return;
    const gain = change ?? (offer - node.state.value) / 2;
    if (offer !== undefined) node.send(from, { epoch, change: -gain });
    node.state.value += gain;
  },

  measures: {
    // The first estimate that any node reported for each epoch.
    estimate: ({ facts }) =>
      facts.reduce(
        (sizes, { data }) => (data.epoch < sizes.length ? sizes : [...sizes, data.size]),
        [],
      ),
  },
};

function beginEpoch(node) {
  const leader = node.ids.find((id) => id === node.id || node.up.includes(id));
  const epoch = Math.round(node.now / node.settings.epochMs);
  node.state = { epoch, value: leader === node.id ? 1 : 0 };
}
