# yaml-language-server: $schema=../docs/config.schema.json
#
# Measures how many rounds a rumor needs on each topology, and how that grows with the node count. In each round,
# a node that knows the rumor sends it to one neighbor. A node stops after receiving the rumor ten times.
#
#   node cmd/run.js --config examples/rumor-on-graphs.yaml --open
#
# Try: --set gossip.stop.heard=2                                    some nodes never receive the rumor
#      --set 'faults.schedule=[{fault: crash, nodes: 5, atMs: 0}]'  the crashes disconnect a line, but not a grid
#      --set sweep=null --set nodes.count=100000                    a single large run
experiment: gossip
engine: sim
seed: 1
nodes: { count: 64 }
gossip:
  mode: push
  topology: grid
  stop: { heard: 10 }
  messages: { count: 1, from: [n1] }
trace: { level: sums } # record only per-round totals, which is much faster
sweep:
  repeat: 10
  gossip.topology: [line, grid, grid-3d, imperfect-grid, complete]
  nodes.count: [64, 216, 729, 4096]
