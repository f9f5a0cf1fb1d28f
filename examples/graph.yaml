# yaml-language-server: $schema=../docs/config.schema.json
#
# Agreement on an incomplete graph. Four core nodes are connected to every other node, and one core node is Byzantine.
# With w-msr, a node discards the highest value above its own and the lowest value below its own. If the core has 2f + 1
# nodes, f Byzantine nodes can't prevent convergence. Murmuration checks the graph before the run.
#
#   node cmd/run.js --config examples/graph.yaml
#   node cmd/run.js --config examples/graph.yaml --set agreement.topology=ring  # rejected: one Byzantine node can split a ring
#
# Murmuration checks graphs of up to 18 nodes by exhaustive search. It can verify a larger graph in these cases:
# - Some node can reach all the others, and f = 0.
# - The graph is too dense to hold two isolated groups.
# - More than 2f nodes have edges to and from every other node.
# - The graph contains a circulant graph, in which each node sends to the next k around a circle, with k > 4f. That also
#   settles the f-local condition (`agreement.fPer: neighbourhood`).
#
# Against Byzantine nodes, a single round might not reduce the spread. Suppose that however you split the honest nodes
# in two, one group's influence reaches all of the other within L rounds. Then every L rounds leave at most 1 - 1/(2w^L)
# of the spread, where w is the most values that a node averages. Real runs converge much faster.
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
