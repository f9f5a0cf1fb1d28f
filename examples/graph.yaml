# yaml-language-server: $schema=../docs/config.schema.json
#
# Agreement on an incomplete graph. Four core nodes are connected to every other node, and one core node is Byzantine.
# With w-msr, a node discards the highest value above its own and the lowest value below its own. If the core has 2f + 1
# nodes, f Byzantine nodes can't prevent convergence. Murmuration checks the graph before the run.
#
#   node cmd/run.js --config examples/graph.yaml
#   node cmd/run.js --config examples/graph.yaml --set agreement.topology=ring  # rejected: one Byzantine node can split a ring
name: graph
experiment: agreement
seed: 1
nodes:
  count: 10
  inputs: { uniform: { min: 0, max: 100 } }
agreement:
  model: sync-graph
  rule: w-msr
  topology: { kind: core, size: 4 }
  f: 1
  epsilon: 0.001
  stop: master # with this rule, nodes can't tell when to stop
network: { delayMs: { min: 0, max: 5 } }
faults: { liars: { nodes: [n1], strategy: split-brain } }
