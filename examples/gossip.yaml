# yaml-language-server: $schema=../docs/config.schema.json
#
# Twenty nodes spread 200 rumors. Every node delivers each rumor exactly once, and the origin finds out when
# its rumor has reached every node. The payload is sent to each node only about once.
#
#   node cmd/run.js --config examples/gossip.yaml

experiment: gossip
nodes: { count: 20 }

gossip:
  mode: reliable # reliable | spec | push | pull | push-pull
  fanOut: { ln: 3 } # forward to ln(20) + 3 peers; also accepts a number, log2, or {missing: 0.001}
  messages:
    count: 200
    perSecond: 50
    bytes: 256
    from: [n1, n11] # these nodes take turns starting rumors; use `all` for every node

network:
  delayMs: { min: 0, max: 5 }
  loss: 0 # try 0.1: even with 10% loss, every rumor reaches every node
