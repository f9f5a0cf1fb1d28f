# yaml-language-server: $schema=../docs/config.schema.json
#
# Seven nodes agree on a point in the plane while one Byzantine node sends a different point to each peer.
# No matter which node is Byzantine, the honest nodes stay within the convex hull of the six honest inputs.
#
#   node cmd/run.js --config examples/vectors-liars.yaml
#   node cmd/run.js --config examples/vectors-liars.yaml --set faults.liars.strategy=extreme

experiment: vectors
nodes: { count: 7 }

vectors:
  inputs: [[0, 0], [4, 0], [0, 4], [4, 4], ['1/3', 2], [2, 1], [9, 9]]
  rule: safe-area # with d coordinates, tolerates one Byzantine node if n > d + 4
  f: 1
  epsilon: 0.05

network: { delayMs: { min: 0, max: 5 } }

faults:
  liars: { nodes: 1, strategy: equivocate }
