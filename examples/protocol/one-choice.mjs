// The safety property of any single-decree protocol, in any language: every client is told the same choice. To use
// these checks, set `protocol.checks` to this file.
/** @type {Pick<import('murmuration/protocol').Protocol, 'checks' | 'sometimes'>} */
export default {
  checks: {
    'one choice'({ requests }) {
      const answers = requests
        .filter(({ answeredAt }) => answeredAt !== undefined)
        .toSorted((a, b) => a.answeredAt - b.answeredAt);
      return answers
        .filter(({ answer }) => answer !== answers[0].answer)
        .map(({ node, answer, answeredAt }) => ({
          text: `The response was ${answer}, but an earlier response was ${answers[0].answer}`,
          at: answeredAt,
          node,
        }));
    },
  },
  sometimes: {
    'a restart after a choice': ({ faults, requests }) =>
      faults.some(
        ({ kind, at }) => kind === 'restart' && requests.some(({ answeredAt }) => answeredAt < at),
      ),
  },
};
