# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: with n = 2f, a node can wait for only f values, because the other f nodes might have crashed.
# If each half of the cluster only ever hears from its own members, the halves never converge.
# In async-crash-split.yaml, they go on to decide different values.
#
#   node cmd/sim.js --config examples/controls/async-crash-half.yaml --runs 1000
name: async-crash-half
experiment: agreement
seed: 1
engine: sim
nodes:
  count: 4
  inputs: [0, 0, 1, 1]
agreement:
  model: async-crash
  rule: mean
  f: 2 # n = 4 violates n > 2f
  epsilon: 0.001
  stop: master
  maxRounds: 3
  outsideModel: label
network: { delayMs: { min: 0, max: 20 } }
