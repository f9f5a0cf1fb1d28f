# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: with n = 2f, a node can wait for only f values, because the other f nodes might have crashed.
# Depending on message order, the two halves of the cluster can decide without hearing from each other.
#
#   node cmd/sim.js --config examples/controls/async-crash-split.yaml --check epsilon-agreement
#
# This example sets `stop: local`, because otherwise no node would decide. Local stopping requires n > 3f, so the
# results report that bound as violated. To test only n > 2f, see async-crash-half.yaml.
#
# A node that hears from both halves can't decide and gives up. In most runs, that's the only failure.
name: async-crash-split
experiment: agreement
seed: 1
engine: sim
nodes:
  count: 6
  inputs: [0, 0, 0, 1, 1, 1]
agreement:
  model: async-crash
  rule: mean
  f: 3 # n = 6 violates n > 2f
  epsilon: 0.001
  stop: local
  maxRounds: 10
  outsideModel: label
network: { delayMs: { min: 0, max: 20 } }
