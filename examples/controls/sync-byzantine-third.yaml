# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: with n = 3f, Byzantine nodes can keep the honest nodes apart forever by sending them different values.
#
#   node cmd/sim.js --config examples/controls/sync-byzantine-third.yaml --runs 1000
#
# To show the attack in a lecture, run it once, and then add `--set nodes.count=7` to defeat it:
#
#   node cmd/run.js --config examples/controls/sync-byzantine-third.yaml
name: sync-byzantine-third
experiment: agreement
seed: 1
engine: sim
nodes:
  count: 6
  inputs: { uniform: { min: 0, max: 1 } }
agreement:
  model: sync-byzantine
  rule: mean
  f: 2 # n = 6 violates n > 3f
  epsilon: 0.001
  stop: master
  maxRounds: 50
  outsideModel: label
network: { delayMs: { min: 0, max: 20 } }
faults: { liars: { nodes: 2, strategy: split-brain } }
