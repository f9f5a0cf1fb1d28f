# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: agreeing on each coordinate separately keeps points within the bounding box of the inputs, but not within
# their convex hull. All inputs are on the plane x + y + z = 1, but the center of the box, (1/2, 1/2, 1/2), isn't.
# The same run passes with `validity: box`, which is all that this rule guarantees.
#
#   node cmd/run.js --config examples/controls/vectors-coordinate-wise.yaml
#   node cmd/run.js --config examples/controls/vectors-coordinate-wise.yaml --set vectors.validity=box
name: vectors-coordinate-wise
experiment: vectors
seed: 1
engine: sim
nodes: { count: 4 }
vectors:
  inputs: [[1, 0, 0], [0, 1, 0], [0, 0, 1], [1, 0, 0]]
  rule: coordinate-wise
  validity: hull # coordinate-wise doesn't guarantee this
  f: 1
  outsideModel: label
network: { delayMs: { min: 0, max: 20 } }
