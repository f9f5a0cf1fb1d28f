# yaml-language-server: $schema=../../docs/config.schema.json
#
# Averaging on a grid converges much faster with momentum. An omega of 1 is plain averaging.
#
#   node cmd/run.js --config examples/papers/accelerated.yaml --out runs/accelerated
#   node cmd/murmuration.js report runs/accelerated --to svg --y meanSquaredError --x-label round --out accelerated.svg

experiment: agreement
engine: sim
seed: 1
measures: ./accelerated-error.mjs
nodes: { count: 36 }
agreement:
  model: sync-graph
  f: 0
  topology: grid
  rule: { file: ./accelerated.mjs, overshoots: true, settings: { omega: 1 } }
  stop: { after: 40 }
sweep:
  repeat: 20
  agreement.rule.settings.omega: [1, 1.47]
