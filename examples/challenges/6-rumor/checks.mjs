// The checks for this challenge. Each one returns a description of the problem if it finds one.
export default {
  // Don't shrink a failing run to a cluster that's too small to be a fair test.
  needs: ({ n }) => n > 2,
  checks: {
    'if a living node has the text, all have it'({ living, requests: [request] }) {
      const wrong = living.find(({ decision }) => decision !== null && decision !== request?.args);
      if (wrong !== undefined) return `${wrong.id} decided on something other than the text`;
      const has = living.find(({ id, decision }) => id === request?.node || decision !== null);
      const lacking = living
        .filter(({ decision }) => decision !== request?.args)
        .map(({ id }) => id);
      if (has === undefined || lacking.length === 0) return [];
      if (lacking.includes(has.id)) return `${has.id} was given the text but didn't decide on it`;
      return `${has.id} has the text, but ${lacking.join(', ')} never decided on it`;
    },
    'the text is not sent too often'({ ids, traffic, requests: [request] }) {
      const copies = traffic.bytes / request?.args.length / (ids.length - 1);
      return copies > 3
        ? `The messages add up to ${copies.toFixed(1)} copies of the text per receiver, but the limit is 3`
        : [];
    },
  },
};
