// A key-value store in which every operation requires a majority (Attiya, Bar-Noy, and Dolev 1995).
/** @type {import('murmuration/protocol').Protocol} */
export default {
  until: 'answered',
  state: () => ({ stored: {}, open: {}, last: 0 }),

  // First, ask a majority for the latest value. Then store that value (for a read) or the new one on a majority.
  request(node, { id, name, args: { key, value } }) {
    const write = name === 'write' ? value : undefined;
    node.state.open[id] = { id, key, write, newest: lookUp(node, key), replied: [node.id] };
    node.broadcast({ kind: 'ask', id, key });
  },

  message(node, { kind, id, key, entry }, from) {
    if (kind === 'ask') return node.send(from, { kind: 'tell', id, entry: lookUp(node, key) });
    if (kind === 'store') {
      keep(node, key, entry);
      return node.send(from, { kind: 'stored', id });
    }
    const operation = node.state.open[id];
    if (operation === undefined || operation.isStoring !== (kind === 'stored' || undefined)) return;
    // Count senders instead of replies, because the network can duplicate a message.
    if (operation.replied.includes(from)) return;
    operation.replied.push(from);
    if (kind === 'tell' && isNewer(entry, operation.newest)) operation.newest = entry;
    if (operation.replied.length * 2 <= node.ids.length) return;
    if (kind === 'tell') store(node, operation);
    else finish(node, operation);
  },
};

const lookUp = (node, key) => node.state.stored[key] ?? { turn: 0, by: '', value: null };

const isNewer = (a, b) => a.turn > b.turn || (a.turn === b.turn && a.by > b.by);

function keep(node, key, entry) {
  if (isNewer(entry, lookUp(node, key))) node.state.stored[key] = entry;
}

function store(node, operation) {
  const { id, key, write, newest } = operation;
  if (write !== undefined) {
    // Use a timestamp (`turn`) above this node's last one, so that two of its writes never share a timestamp.
    const turn = Math.max(newest.turn, node.state.last) + 1;
    node.state.last = turn;
    operation.newest = { turn, by: node.id, value: write };
  }
  operation.isStoring = true;
  operation.replied = [node.id];
  keep(node, key, operation.newest);
  node.broadcast({ kind: 'store', id, key, entry: operation.newest });
}

function finish(node, { id, write, newest }) {
  delete node.state.open[id];
  node.answer({ id }, write === undefined ? newest.value : true);
}
