// Cassandra-style gossip. Each node spreads its own record, and the version with the higher generation wins. A node
// picks a new generation every time it starts.
//
// Bug 'wall clock': the generation is the wall-clock time. If the clock goes backward, other nodes keep the old record.
// Fix: save the generation, and always increase it (see Cassandra's SystemKeyspace.incrementAndGetGeneration).
export default {
  state: () => ({ records: {} }),

  start(node, saved) {
    const isNaive = node.settings.bug === 'wall clock';
    const generation = isNaive || !saved ? Date.now() : Math.max(Date.now(), saved.generation + 1);
    // `edition` simulates a configuration file that's edited before each start.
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
            : `${id} has edition ${seen} of ${other.id}'s record, but the latest is edition ${own}`;
        }),
      ),
  },
};
