# yaml-language-server: $schema=../docs/config.schema.json
#
# Spreads a rumor among a million simulated nodes with 10% message loss. 1,000 nodes crash before the rumor starts.
#
#   node cmd/run.js --config examples/million.yaml
#
# The exact distributions take too long to compute at this size, so each step of the run is checked against a
# prediction. With fan-out k and loss rate q, s senders together reach each uninformed node with probability
# 1 - (1 - k (1 - q)/(n - 1))^s.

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
