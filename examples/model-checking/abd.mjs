// A single register replicated with majority quorums (Attiya, Bar-Noy, and Dolev 1995).
// Bug 'no write-back': a read returns without writing its value back, so a later read can return an older value.
const isAbove = (a, b) => a.time > b.time || (a.time === b.time && a.by > b.by);

export default {
  state: () => ({ cell: { time: 0, by: 0, value: null }, open: {} }),
  request(node, { id, name, args }) {
    node.state.open[id] = {
      name,
      value: args.value ?? null,
      step: 'get',
      count: 1,
      cell: node.state.cell,
    };
    node.broadcast({ kind: 'get', id });
  },
  message(node, { kind, id, step, cell }, from) {
    const { state } = node;
    if (kind === 'put' && isAbove(cell, state.cell)) state.cell = cell;
    if (kind !== 'reply')
      return node.send(from, {
        kind: 'reply',
        id,
        step: kind,
        ...(kind === 'get' && { cell: state.cell }),
      });
    const call = state.open[id];
    if (call?.step !== step) return;
    if (step === 'get' && isAbove(cell, call.cell)) call.cell = cell;
    call.count += 1;
    if (2 * call.count <= node.ids.length) return;
    const isRead = call.name === 'read';
    if (step === 'put' || (isRead && node.settings.bug === 'no write-back')) {
      delete state.open[id];
      return node.answer({ id }, isRead ? call.cell.value : true);
    }
    if (!isRead) call.cell = { time: call.cell.time + 1, by: id, value: call.value };
    if (isAbove(call.cell, state.cell)) state.cell = call.cell;
    Object.assign(call, { step: 'put', count: 1 });
    node.broadcast({ kind: 'put', id, cell: call.cell });
  },
};
