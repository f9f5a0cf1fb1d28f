# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: the graph has two cliques, and each node has four neighbors, including one in the other clique. One
# Byzantine node can keep the cliques apart, because each node always discards the value from the other clique.
#
#   node cmd/sim.js --config examples/controls/two-cliques.yaml --runs 10
name: two-cliques
experiment: agreement
seed: 1
engine: sim
nodes:
  count: 8
  inputs: [0, 0, 0, 0, 1, 1, 1, 1]
agreement:
  model: sync-graph
  rule: w-msr
  topology: two-cliques
  f: 1
  epsilon: 0.001
  stop: rounds # the graph can't tolerate f Byzantine nodes, so the run lasts maxRounds
  maxRounds: 50
  outsideModel: label
network: { delayMs: { min: 0, max: 20 } }
faults: { liars: { nodes: [n4], strategy: graph-cut } }
