# yaml-language-server: $schema=../../docs/config.schema.json
#
# Pairwise averaging that preserves the sum of the values. To model check it, run:
#
#   node cmd/murmuration.js explore --config examples/average/average-fixed.yaml
experiment: protocol
# Over TCP, the run needs enough time for every reply to arrive, even on a busy machine.
protocol: { file: ./average-fixed.mjs, forMs: 3000 }
nodes: { inputs: [0, 4, 8] }
network: { delayMs: { min: 1, max: 20 } }
