# yaml-language-server: $schema=../docs/config.schema.json
#
# Infect-and-die is the simplest gossip protocol. When a node first receives a rumor, it forwards the rumor to three
# peers and never sends it again. Occasionally a rumor misses a node, and the protocol doesn't detect the miss. The
# results compare the observed miss rate with the exact probability.
#
#   node cmd/run.js --config examples/infect-and-die.yaml

experiment: gossip
nodes: { count: 10 }

gossip:
  mode: spec
  fanOut: 3 # each node forwards a rumor to three peers; try {ln: 3} or {missing: 0.001}
  messages:
    count: 200
    perSecond: 100
    bytes: 64
  settleMs: 1000
