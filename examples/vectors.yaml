# yaml-language-server: $schema=../docs/config.schema.json
#
# Seven nodes agree on a point in the plane, and up to three of them crash. Every node stays within the convex
# hull of the inputs. All coordinates are exact fractions.
#
#   node cmd/run.js --config examples/vectors.yaml
#   node cmd/run.js --config examples/vectors.yaml --set engine=sim

experiment: vectors
nodes: { count: 7 }

vectors:
  inputs: [[0, 0], [4, 0], [0, 4], [4, 4], ['1/3', 2], [2, 1], [3, 3]]
  rule: mid-extremes # mid-extremes | coordinate-wise
  f: 3
  epsilon: 0.01

network: { delayMs: { min: 0, max: 5 } }

faults:
  crash: { probability: 0.02 }
