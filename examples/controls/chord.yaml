# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: in a 7-node chord network, each node sends to the next five, so it also hears from 2f + 1 nodes. Even so,
# two Byzantine nodes can hold one group at 0 and another at 1 forever (Vaidya, Tseng, and Liang 2012).
#
#   node cmd/sim.js --config examples/controls/chord.yaml --runs 10
name: chord
experiment: agreement
seed: 1
engine: sim
nodes:
  count: 7
  inputs: [0, 0, 1, 0, 1, 0, 1]
agreement:
  model: sync-graph
  rule: iabc
  topology: { kind: chord, offsets: [1, 2, 3, 4, 5] }
  f: 2
  epsilon: 0.001
  stop: rounds # the graph can't tolerate f Byzantine nodes, so the run lasts maxRounds
  maxRounds: 50
  outsideModel: label
network: { delayMs: { min: 0, max: 20 } }
faults: { liars: { nodes: [n1, n2], strategy: graph-cut } }
