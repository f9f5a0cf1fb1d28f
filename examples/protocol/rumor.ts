// Rumor spreading with acknowledgments. The origin responds to its client once every live node has the rumor.
import type { Node, Protocol } from 'murmuration/protocol';

type Message = { kind: 'rumor'; id: number; text: string } | { kind: 'ack'; id: number };
type State = { heard: string[]; missing: Record<number, readonly string[]> };
type Self = Node<State, Message>;

const RESEND_MS = 50;

export default {
  state: () => ({ heard: [], missing: {} }),

  request(node, { id, args }) {
    node.state.heard.push(args);
    node.state.missing[id] = node.up;
    tell(node, id, args);
  },

  message(node, message, from) {
    if (message.kind === 'ack') return settled(node, message.id, from);
    if (!node.state.heard.includes(message.text)) node.state.heard.push(message.text);
    node.send(from, { kind: 'ack', id: message.id });
  },

  timer(node, name) {
    const { id, text } = JSON.parse(name);
    if (node.state.missing[id]?.length) tell(node, id, text);
  },

  down(node, peer) {
    for (const id of Object.keys(node.state.missing)) settled(node, Number(id), peer);
  },

  checks: {
    'all have all': ({ living, requests }) =>
      requests
        .filter(({ answer }) => answer !== undefined)
        .flatMap(({ args }) =>
          living
            .filter(({ state }) => !state.heard.includes(args))
            .map(
              ({ id }) =>
                `${id} is missing the rumor "${args}", which was already acknowledged to the client`,
            ),
        ),
  },
} satisfies Protocol<State, Message>;

function tell(node: Self, id: number, text: string): void {
  for (const peer of node.state.missing[id] ?? []) node.send(peer, { kind: 'rumor', id, text });
  node.after(RESEND_MS, JSON.stringify({ id, text }));
}

function settled(node: Self, id: number, peer: string): void {
  const before = node.state.missing[id] ?? [];
  node.state.missing[id] = before.filter((other) => other !== peer);
  if (before.length > 0 && node.state.missing[id].length === 0) node.answer({ id });
}
