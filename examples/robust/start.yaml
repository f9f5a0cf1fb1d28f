# Looks for the worst cases of the rule in start.mjs.
#
#   node cmd/sim.js --config examples/robust/start.yaml

experiment: vectors
nodes: { count: 7 }
vectors:
  f: 2 # the number of Byzantine nodes to tolerate
  rule: { file: ./start.mjs, kappa: 1 } # how far from the honest mean a result may be
  validity: box # every point must stay within the honest inputs' bounding box
  inputs: { uniform: { dimension: 3, min: -100, max: 100 } }
  stop: { after: 3 }
faults: { liars: { nodes: 2 } }
