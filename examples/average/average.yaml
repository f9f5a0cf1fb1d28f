# yaml-language-server: $schema=../../docs/config.schema.json
#
# Pairwise averaging with a race that changes the sum of the values. To find it, run:
#
#   node cmd/sim.js --config examples/average/average.yaml --seed 1
experiment: protocol
protocol: { file: ./average.mjs, forMs: 100 }
nodes: { inputs: [0, 4, 8] }
network: { delayMs: { min: 1, max: 20 } }
