// SWIM-style membership. Each node owns one record, and the version with the higher incarnation wins. After a
// restart, a node has new metadata, and its incarnation starts over at 1.
//
// Bug 'same incarnation': a node only refutes updates that have a higher incarnation or mark it suspect or dead.
// Fix: also refute updates with the same incarnation but different metadata (see aliveNode in hashicorp/memberlist).
const RANK = { alive: 0, suspect: 1, dead: 2 };

export default {
  state: () => ({ members: {}, probed: null }),

  start(node, saved) {
    // `edition` simulates a configuration file that's edited before each start.
    const edition = (saved ?? 0) + 1;
    node.save(edition);
    node.state.members[node.id] = { incarnation: 1, status: 'alive', meta: `edition ${edition}` };
    node.emit('started', node.state.members[node.id]);
    node.after(node.settings.probeMs * node.random(), 'probe');
  },

  timer(node, name) {
    const { state, settings } = node;
    if (name !== 'probe') return demote(node, name, 'suspect', 'dead');
    if (state.probed !== null) demote(node, state.probed, 'alive', 'suspect');
    state.probed = node.pick(node.peers);
    node.send(state.probed, { kind: 'ping', members: state.members });
    node.after(settings.probeMs, 'probe');
  },

  message(node, { kind, members }, from) {
    const { state } = node;
    for (const [id, news] of Object.entries(members)) {
      if (id === node.id) object(node, news);
      else if (isNewer(news, state.members[id])) adopt(node, id, news);
    }
    if (kind === 'ping') node.send(from, { kind: 'ack', members: state.members });
    else if (from === state.probed) state.probed = null;
  },

  checks: {
    'same view': ({ living }) =>
      living.flatMap(({ id, state }) =>
        living.flatMap((other) => {
          const [seen, own] = [state.members[other.id], other.state.members[other.id]];
          if (seen?.status === 'alive' && seen.meta === own.meta) return [];
          const text = seen === undefined ? 'unknown' : `${seen.status} with ${seen.meta}`;
          return `${id} sees ${other.id} as ${text}, but ${other.id} is actually alive with ${own.meta}`;
        }),
      ),
  },
};

function isNewer(news, known) {
  if (known === undefined) return true;
  if (news.incarnation !== known.incarnation) return news.incarnation > known.incarnation;
  return RANK[news.status] > RANK[known.status];
}

function adopt(node, id, news) {
  node.state.members[id] = news;
  if (news.status === 'suspect') node.after(4 * node.settings.probeMs, id);
  else node.cancel(id);
}

function demote(node, id, from, to) {
  const known = node.state.members[id];
  if (known?.status === from) adopt(node, id, { ...known, status: to });
}

/** Refutes an incorrect update about this node by moving to a higher incarnation. */
function object(node, news) {
  const own = node.state.members[node.id];
  const isStale = news.incarnation === own.incarnation && news.meta !== own.meta;
  if (isNewer(news, own) || (isStale && node.settings.bug !== 'same incarnation'))
    own.incarnation = news.incarnation + 1;
}
