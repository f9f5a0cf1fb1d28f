# yaml-language-server: $schema=../docs/config.schema.json
#
# Another name for averaging-on-graphs.yaml, which has the full description.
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
