# yaml-language-server: $schema=../../docs/config.schema.json
#
# Pairwise averaging that preserves the sum of the values. To model check it, run:
#
#   node cmd/murmuration.js explore --config examples/average/average-fixed.yaml
experiment: protocol
protocol: { file: ./average-fixed.mjs, forMs: 100 }
nodes: { inputs: [0, 4, 8] }
network: { delayMs: { min: 1, max: 20 } }
