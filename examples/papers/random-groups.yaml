# yaml-language-server: $schema=../../docs/config.schema.json
#
# Averaging in random groups (after Ryabinin et al. 2021, "Moshpit SGD"). All nodes draw the same groups in each round,
# with the rule's `shared` function. Agreement takes about 8 rounds, or 13 if a fifth of the nodes sit out each round.
#
#   node cmd/run.js --config examples/papers/random-groups.yaml --out runs/random-groups
#   node cmd/murmuration.js report runs/random-groups --to svg --y rounds --out random-groups.svg

experiment: agreement
engine: sim
seed: 1
nodes: { count: 24 }
agreement:
  model: sync-graph
  f: 0
  rule: { file: ./random-groups.mjs, settings: { size: 4, failure: 0 } }
sweep:
  repeat: 15
  agreement.rule.settings.failure: [0, 0.1, 0.2]
