# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: discarding the lowest and highest value of each coordinate keeps honest nodes within the bounding box of
# the honest inputs, but a Byzantine node can still pull them out of the convex hull. All honest inputs are on the
# plane x + y + z = 1, but the decisions aren't. With `rule: safe-area`, they stay on the plane. The same run also
# passes with `validity: box`, which is all that trimmed-midpoint guarantees.
#
#   node cmd/run.js --config examples/controls/vectors-liar.yaml
#   node cmd/run.js --config examples/controls/vectors-liar.yaml --set vectors.rule=safe-area
name: vectors-liar
experiment: vectors
seed: 1
engine: sim
nodes: { count: 8 }
vectors:
  inputs: [[1, 0, 0], [0, 1, 0], [0, 0, 1], [1, 0, 0], [0, 1, 0], [0, 0, 1], [1, 0, 0], [0, 0, 0]]
  rule: trimmed-midpoint
  validity: hull # trimmed-midpoint doesn't guarantee this
  f: 1
  epsilon: 0.1
  outsideModel: label
network: { delayMs: { min: 0, max: 20 } }
faults:
  liars: { nodes: 1, strategy: split-brain }
