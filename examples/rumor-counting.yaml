# yaml-language-server: $schema=../docs/config.schema.json
#
# Measures how many rounds a rumor needs to reach every node. n1 starts the rumor, and in each round, every node
# exchanges rumors with a peer (push-pull). The results compare the round count with the theoretical prediction.
#
#   node cmd/run.js --config examples/rumor-counting.yaml

experiment: gossip
nodes: { count: 20 }

gossip:
  mode: push-pull
  roundMs: 100
  messages: { count: 1, from: [n1] }
