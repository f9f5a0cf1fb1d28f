// The checks of this challenge. Each returns what is wrong with a run.
export default {
  // The smallest failing run must still be a fair one.
  needs: ({ n, f }) => n - f > 2,
  checks: {
    'no living node is declared dead'(run) {
      const wrong = verdicts(run).find(({ data, at }) => at < diedAt(run, data));
      return (
        wrong && { ...wrong, text: `it declared ${wrong.data} dead, but ${wrong.data} was alive` }
      );
    },
    'every death is noticed within a second'(run) {
      const noticed = (id, victim) =>
        verdicts(run).some(
          ({ node, data, at }) =>
            node === id && data === victim && at <= diedAt(run, victim) + 1000,
        );
      return run.nodes
        .filter(({ dead }) => dead)
        .flatMap((victim) =>
          run.living
            .filter(({ id }) => !noticed(id, victim.id))
            .map(({ id }) => `${victim.id} died, but ${id} did not declare it dead in time`),
        );
    },
  },
};

const verdicts = ({ facts }) => facts.filter(({ name }) => name === 'dead');

const diedAt = ({ faults }, id) =>
  faults.find(({ kind, nodes }) => kind === 'crash' && nodes.includes(id))?.at ?? Infinity;
