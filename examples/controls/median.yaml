# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: the median rule converges under most faults, but it has no convergence guarantee. When Byzantine nodes
# send different values to different peers, each half of the cluster keeps its own median.
#
#   node cmd/sim.js --config examples/controls/median.yaml --runs 1000
name: median
experiment: agreement
seed: 1
engine: sim
nodes:
  count: 9
  inputs: { uniform: { min: 0, max: 1 } }
agreement:
  model: sync-byzantine
  rule: median
  f: 2
  epsilon: 0.001
  stop: master
  maxRounds: 50
network: { delayMs: { min: 0, max: 20 } }
faults: { liars: { nodes: 2, strategy: split-brain } }
