// Randomized binary consensus (Ben-Or 1983, protocol B). The nodes agree on 0 or 1 despite unbounded delays and f < n/5
// Byzantine nodes. No round is guaranteed to reach a decision, but each has a nonzero probability of doing so.
import type { Node, Protocol } from 'murmuration/protocol';

type Value = 0 | 1 | '?';
type Message = { round: number; phase: 1 | 2; value: Value };
type State = {
  round: number;
  phase: 1 | 2;
  decided: boolean;
  /** The values received, keyed by round and phase, then by sender. */
  heard: Record<string, Record<string, Value>>;
};
type Self = Node<State, Message, unknown, 0 | 1>;

export default {
  needs: ({ n, f }) => n > 5 * f,

  state: () => ({ round: 1, phase: 1, decided: false, heard: {} }),

  start(node) {
    say(node, node.input);
  },

  message(node, message, from) {
    hear(node, message, from);
  },

  checks: {
    agreement: ({ living }) => {
      const values = new Set(
        living.map(({ decision }) => decision).filter((value) => value !== null),
      );
      return (
        values.size <= 1 || living.map(({ id, decision }) => `${id} decided ${decision}`).join(', ')
      );
    },
    validity: ({ nodes, living }) =>
      living
        .filter(
          ({ decision }) => decision !== null && !nodes.some(({ input }) => input === decision),
        )
        .map(
          ({ id, decision }) =>
            `${id} decided ${decision}, which wasn't the input of any honest node`,
        ),
  },

  measures: {
    rounds: ({ living }) => Math.max(...living.map(({ state }) => state.round)),
  },
} satisfies Protocol<State, Message, unknown, 0 | 1>;

function say(node: Self, value: Value): void {
  const { round, phase } = node.state;
  const message: Message = { round, phase, value };
  node.broadcast(message);
  hear(node, message, node.id);
}

/** Keeps only the first value from each sender, because a Byzantine node can send several. */
function hear(node: Self, { round, phase, value }: Message, from: string): void {
  const { state } = node;
  if (round < state.round || ![0, 1, '?'].includes(value)) return;
  const heard = (state.heard[`${round}/${phase}`] ??= {});
  heard[from] ??= value;
  if (round === state.round && phase === state.phase) goOn(node);
}

/** Ends the phase once n - f values have arrived, which is as many as a node can safely wait for. */
function goOn(node: Self): void {
  const { state, ids, f } = node;
  const heard = Object.values(state.heard[`${state.round}/${state.phase}`] ?? {});
  if (heard.length < ids.length - f) return;
  const count = (value: Value): number => heard.filter((one) => one === value).length;
  const most = count(1) > count(0) ? 1 : 0;
  const isCertain = count(most) > (ids.length + f) / 2;
  if (state.phase === 1) {
    state.phase = 2;
    say(node, isCertain ? most : '?');
    return;
  }
  if (isCertain && !state.decided) {
    state.decided = true;
    node.decide(most);
  }
  const isProposed = count(most) > f; // More than f proposals must include one from an honest node.
  delete state.heard[`${state.round}/1`];
  delete state.heard[`${state.round}/2`];
  state.round += 1;
  state.phase = 1;
  say(node, isProposed ? most : node.random() < 0.5 ? 0 : 1);
}
