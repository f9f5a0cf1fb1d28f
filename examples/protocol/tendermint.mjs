// Tendermint (Buchman, Kwon, and Milosevic 2018). Nodes decide on one proposal, even if some nodes are Byzantine. The
// proposer rotates every round. A node precommits a value once a quorum (more than two thirds of the nodes) prevotes
// for it, and decides once a quorum precommits it. Precommitting also locks the node on that value. A locked node
// prevotes for a different value only if a quorum has prevoted for that value since the node locked.
// Use `settings.bug` to inject a bug.
/** @type {import('murmuration/protocol').Protocol} */
export default {
  needs: ({ n, f }) => n > 3 * f,

  state: () => ({
    round: -1,
    step: '',
    locked: null,
    valid: null,
    votes: {},
    proposals: {},
    waits: [],
    decided: false,
  }),

  start: (node) => begin(node, 0),

  message(node, { kind, round, value, since, proof }, from) {
    const { state, f } = node;
    if (kind === 'propose') {
      if (from === proposerOf(node, round)) state.proposals[round] ??= { value, since, proof };
    } else {
      votesFor(node, kind, round)[from] ??= value;
    }
    // If more than f nodes are in a later round, at least one of them is honest, so skip ahead to that round.
    const ahead = Object.keys({
      ...votesFor(node, 'prevote', round),
      ...votesFor(node, 'precommit', round),
    });
    if (round > state.round && ahead.length > f) begin(node, round);
    advance(node);
  },

  // Time out instead of waiting forever for a proposal or for matching votes.
  timer(node, name) {
    const [step, round] = name.split(' ');
    const { state } = node;
    if (Number(round) !== state.round) return;
    if (step === 'propose' && state.step === 'propose') vote(node, 'prevote', null);
    if (step === 'prevote' && state.step === 'prevote') vote(node, 'precommit', null);
    if (step === 'precommit') begin(node, state.round + 1);
    advance(node);
  },

  checks: {
    agreement({ living }) {
      const values = [
        ...new Set(living.map(({ decision }) => decision).filter((one) => one !== null)),
      ];
      return values.length < 2 || `The nodes decided different values: ${values.join(' and ')}`;
    },
  },

  sometimes: {
    'a second round': ({ nodes }) => nodes.some(({ state }) => state?.round > 0),
  },
};

const proposerOf = ({ ids }, round) => ids[round % ids.length];

const votesFor = ({ state }, kind, round) => (state.votes[`${kind} ${round}`] ??= {});

/** Whether enough nodes voted for `value` (or for anything, if it's undefined). Two quorums share an honest node. */
function isQuorum({ ids, f }, votes, value) {
  const all = Object.values(votes);
  return all.filter((one) => value === undefined || one === value).length > (ids.length + f) / 2;
}

function begin(node, round) {
  const { state, input } = node;
  // The paper relays every message to all nodes. We don't, so slower nodes may still need our votes in earlier rounds.
  for (; state.round >= 0 && state.round < round; state.round++)
    for (const kind of ['prevote', 'precommit'])
      if (!(node.id in votesFor(node, kind, state.round))) vote(node, kind, null);
  Object.assign(state, { round, step: 'propose' });
  wait(node, 'propose');
  if (node.id !== proposerOf(node, round)) return;
  // If a value may already have been decided, propose it again, along with the prevotes that justify it.
  const proposal = state.valid ?? { value: input, since: -1, proof: {} };
  state.proposals[round] = proposal;
  node.broadcast({ kind: 'propose', round, ...proposal });
  advance(node);
}

/** Starts the timer for a step. The timeout grows every round, so it eventually exceeds the message delay. */
function wait(node, step) {
  const { round, waits } = node.state;
  const name = `${step} ${round}`;
  if (waits.includes(name)) return;
  waits.push(name);
  node.after(node.settings.patienceMs * (1 + round / 2), name);
}

function vote(node, kind, value) {
  const { state } = node;
  state.step = kind;
  votesFor(node, kind, state.round)[node.id] = value;
  node.broadcast({ kind, round: state.round, value });
}

function advance(node) {
  const { state, settings } = node;
  const { round, locked, proposals } = state;
  const proposal = proposals[round];
  if (proposal !== undefined && state.step === 'propose') {
    const { value, since, proof } = proposal;
    const isFree = locked === null || locked.value === value || settings.bug === 'no locks';
    const isNewer = since >= (locked?.since ?? 0) && isQuorum(node, proof, value);
    vote(node, 'prevote', isFree || isNewer ? value : null);
  }
  const prevotes = votesFor(node, 'prevote', round);
  if (proposal !== undefined && isQuorum(node, prevotes, proposal.value)) {
    state.valid = { value: proposal.value, since: round, proof: prevotes };
    if (state.step === 'prevote') {
      state.locked = state.valid;
      vote(node, 'precommit', proposal.value);
    }
  }
  if (state.step === 'prevote' && isQuorum(node, prevotes)) wait(node, 'prevote');
  if (isQuorum(node, votesFor(node, 'precommit', round))) wait(node, 'precommit');
  for (const [past, { value }] of Object.entries(proposals)) {
    if (state.decided || !isQuorum(node, votesFor(node, 'precommit', past), value)) continue;
    // Keep voting after deciding, so that the other nodes can decide too.
    state.decided = true;
    node.decide(value);
  }
}
