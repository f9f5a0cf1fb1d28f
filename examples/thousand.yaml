# yaml-language-server: $schema=../docs/config.schema.json
#
# Another name for gossip-1000-nodes.yaml, which has the full description.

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
