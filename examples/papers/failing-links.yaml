# yaml-language-server: $schema=../../docs/config.schema.json
#
# Fifty sensors with about 200 links average their readings, but each link works in only a quarter of the rounds
# (after Xiao, Boyd, and Lall 2005). Metropolis weights adapt to the links that work, so they converge much faster than
# the paper's maximum-degree weights, which are a step of 1/n.
#
#   node cmd/run.js --config examples/papers/failing-links.yaml --out runs/failing-links
#   node cmd/murmuration.js report runs/failing-links --to svg --y meanSquaredError --x-label round --out failing-links.svg
#
# With `edgeProbability`, both directions of a link fail together. `network.loss` is a different model, in which each
# direction fails separately and the weights don't adapt.

experiment: agreement
engine: sim
seed: 1
measures: ./accelerated-error.mjs
nodes: { count: 50 }
agreement:
  model: sync-graph
  f: 0
  topology: { kind: geometric, radius: 0.25, seed: 1, connected: true }
  edgeProbability: 0.25
  stop: { after: 100 }
sweep:
  repeat: 20
  agreement.weights: [metropolis, { step: 0.02 }]
