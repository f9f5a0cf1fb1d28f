# yaml-language-server: $schema=../docs/config.schema.json
#
# Eight nodes are partitioned into two halves for six seconds while rumors are spreading. Each half considers the
# other dead. When the partition heals, the halves rediscover each other and catch up on the rumors they missed.
#
#   node cmd/run.js --config examples/partition.yaml

experiment: gossip
nodes: { count: 8 }
forMs: 20000

gossip:
  mode: reliable
  messages: { count: 60, perSecond: 10 }

membership: {}

faults:
  schedule:
    - { fault: partition, nodes: [n1, n2, n3, n4], atMs: 1000, forMs: 6000 }
