# yaml-language-server: $schema=../../docs/config.schema.json
#
# A custom protocol in synchronous rounds, with a curve of its own. In the Hegselmann-Krause model, each node averages the
# opinions within its confidence bound. The smaller the bound, the more clusters remain.
#
#   node cmd/run.js --config examples/papers/opinions.yaml --out runs/opinions
#   node cmd/murmuration.js report runs/opinions --to svg --y opinions --x-label round --out opinions.svg

experiment: protocol
engine: sim
seed: 1
nodes: { count: 20, inputs: { uniform: { min: 0, max: 1 } } }
protocol: { file: ./opinions.mjs, settings: { confidence: 0.3, rounds: 8 } }
network: { delayMs: { min: 1, max: 20 } }
sweep:
  repeat: 10
  protocol.settings.confidence: [0.05, 0.15, 0.3]
