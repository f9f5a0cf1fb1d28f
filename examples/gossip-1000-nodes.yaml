# yaml-language-server: $schema=../docs/config.schema.json
#
# Simulates a thousand nodes with 10% message loss. Every rumor still reaches every node.
#
#   node cmd/run.js --config examples/gossip-1000-nodes.yaml

experiment: gossip
engine: sim
nodes: { count: 1000 }

gossip:
  mode: reliable
  fanOut: { ln: 2 }
  messages: { count: 10, perSecond: 20, from: [n1, n500] }

network:
  delayMs: { min: 1, max: 10 }
  loss: 0.1
