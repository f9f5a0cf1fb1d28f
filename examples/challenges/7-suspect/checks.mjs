// The checks for this challenge. Each one returns a description of the problem if it finds one.
export default {
  // Don't shrink a failing run to a cluster that's too small to be a fair test.
  needs: ({ n, f }) => n - f > 2,
  checks: {
    'no living node is declared dead'(run) {
      const wrong = verdicts(run).find(({ data, at }) => at < diedAt(run, data));
      if (wrong === undefined) return [];
      const text = run.ids.includes(wrong.data)
        ? `it declared ${wrong.data} dead, but ${wrong.data} was alive`
        : `it emitted "dead" with ${JSON.stringify(wrong.data)}, which isn't a node ID. Pass only the ID, as in emit("dead", "n2")`;
      return { ...wrong, text };
    },
    'every death is noticed within a second'(run) {
      const late = (id, victim) => {
        const first = verdicts(run).find(({ node, data }) => node === id && data === victim);
        const ms = (first?.at ?? Infinity) - diedAt(run, victim);
        if (ms <= 1000) return [];
        return first === undefined
          ? `${victim} crashed, but ${id} didn't declare it dead`
          : { ...first, text: `it declared ${victim} dead only after ${Math.ceil(ms)} ms` };
      };
      return run.nodes
        .filter(({ dead }) => dead)
        .flatMap((victim) => run.living.flatMap(({ id }) => late(id, victim.id)));
    },
  },
};

const verdicts = ({ facts }) => facts.filter(({ name }) => name === 'dead');

const diedAt = ({ faults }, id) =>
  faults.find(({ kind, nodes }) => kind === 'crash' && nodes.includes(id))?.at ?? Infinity;
