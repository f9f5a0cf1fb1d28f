# yaml-language-server: $schema=../docs/config.schema.json
#
# Spreads a rumor among a million simulated nodes with 10% message loss. 1,000 nodes crash before the rumor starts.
#
#   node cmd/run.js --config examples/million.yaml

experiment: gossip
engine: sim
nodes: { count: 1000000 }

gossip:
  mode: spec
  fanOut: 8
  messages: { count: 1, from: [n1] }

network: { loss: 0.1 }
faults:
  schedule:
    - { fault: crash, nodes: 1000, atMs: 0 }
