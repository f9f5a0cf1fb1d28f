# yaml-language-server: $schema=../docs/config.schema.json
#
# Another name for infect-and-die.yaml, which has the full description.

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
