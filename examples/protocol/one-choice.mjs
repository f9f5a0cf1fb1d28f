// Checks that every client learns the same chosen value, which is the safety property of single-decree consensus. To
// use these checks with a protocol in any language, set `protocol.checks` to this file.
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
