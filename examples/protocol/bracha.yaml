# yaml-language-server: $schema=../../docs/config.schema.json
#
# Four nodes run Bracha's reliable broadcast. One node is Byzantine and runs as twins: two honest copies on opposite
# sides of a network split that keeps changing.
#
#   node cmd/sim.js --config examples/protocol/bracha.yaml --runs 300
#
# To see the simulator find a bug, inject one of these: quorum, no amplification
#
#   node cmd/sim.js --config examples/protocol/bracha.yaml --set protocol.settings.bug=quorum
experiment: protocol
protocol: { file: ./bracha.mjs, f: 1, forMs: 1000 }
nodes: { inputs: [10, 20, 30, 40] }
network: { delayMs: { min: 1, max: 20 } }
faults: { liars: { nodes: 1, placement: random, strategy: twins } }
