# yaml-language-server: $schema=../docs/config.schema.json
#
# Measures how many cycles push-sum needs on each topology to bring every estimate within 0.001 of the mean.
# In each cycle, a node sends half of its sum and half of its weight to one neighbor. The graphs are small
# because the work on a line grows with the cube of the node count.
#
#   node cmd/run.js --config examples/averaging-on-graphs.yaml --open
#
# Try: --set 'averaging.stop={below: 1e-10, cycles: 3}'   nodes decide when to stop, and stop too early on long lines
experiment: gossip
engine: sim
seed: 1
nodes: { count: 27, inputs: { uniform: { min: 0, max: 1 } } }
averaging: { protocol: push-sum, topology: grid, tolerance: 0.001 }
trace: { level: sums } # record only per-round totals, which is much faster
sweep:
  repeat: 10
  averaging.topology: [line, grid, grid-3d, imperfect-grid, complete]
  nodes.count: [8, 27, 64, 128]
