# yaml-language-server: $schema=../../docs/config.schema.json
#
# Tests the claim that a custom rule (middle.mjs) at least halves the spread in every round.
#
# To see a claim refuted, add --set agreement.rule.factor=1/3. The contraction check then shows a round that breaks the
# claim. The run also fails epsilon-agreement, because the nodes trust the claim and stop too early.
experiment: agreement
engine: sim
seed: 1
nodes: { inputs: [0, 1, 5, 9] }
agreement:
  model: sync-byzantine
  f: 1
  rule: { file: ./middle.mjs, factor: 1/2 }
  stop: rounds # calculates the number of rounds from the factor
faults: { liars: { nodes: 1 } } # a single run uses split-brain, and sim also finds the worst case
