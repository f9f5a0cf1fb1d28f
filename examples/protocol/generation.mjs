// Gossip in the manner of Cassandra. Each node spreads its own record, and of two versions the one with the higher
// generation wins. A node takes a new generation at each start.
//
// bug 'wall clock': the generation is the time of day. If the clock was set back, the others keep the old record.
// Fix: it is at least one more than the last one, which is saved (Cassandra, SystemKeyspace.incrementAndGetGeneration).
export default {
  state: () => ({ records: {} }),

  start(node, saved) {
    const isNaive = node.settings.bug === 'wall clock';
    const generation = isNaive || !saved ? Date.now() : Math.max(Date.now(), saved.generation + 1);
    // Stands for a configuration file that somebody edits before each start.
    const record = { generation, edition: (saved?.edition ?? 0) + 1 };
    node.save(record);
    node.emit('started', record);
    node.state.records[node.self] = record;
    node.after(node.settings.gossipMs * node.random(), 'gossip');
  },

  timer(node) {
    node.send(node.pick(node.peers), node.state.records);
    node.after(node.settings.gossipMs, 'gossip');
  },

  message({ self, state: { records } }, news) {
    for (const [id, record] of Object.entries(news)) {
      if (id !== self && !(record.generation <= records[id]?.generation)) records[id] = record;
    }
  },

  checks: {
    'all know the latest edition': ({ living }) =>
      living.flatMap(({ id, state }) =>
        living.flatMap((other) => {
          const [seen, own] = [state, other.state].map(({ records }) => records[other.id]?.edition);
          return seen === own
            ? []
            : `${id} has edition ${seen} of ${other.id}, which is at edition ${own}`;
        }),
      ),
  },
};
