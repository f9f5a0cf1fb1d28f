# yaml-language-server: $schema=../docs/config.schema.json
#
# Ten nodes monitor each other. One is paused for a while with its connections open, one is killed, and one is
# so busy that it responds late. The other nodes must detect the first two without declaring the third dead.
#
#   node cmd/run.js --config examples/failure-detection.yaml

experiment: gossip
nodes: { count: 10 }

membership:
  detectMs: 3000 # time limit for every other node to detect a failure

faults:
  schedule:
    - { fault: burn, nodes: [n8], atMs: 1000, forMs: 12000 }
    - { fault: pause, nodes: [n2], atMs: 2000, forMs: 6000 }
    - { fault: crash, nodes: [n5], atMs: 4000 }
