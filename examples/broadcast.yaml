# yaml-language-server: $schema=../docs/config.schema.json
#
# Runs Gossip Glomers challenge 3d over TCP, with 25 nodes, 100 operations per second, and 100 ms of latency per link.
# As in Maelstrom, the results show messages per operation and how long a value takes to reach every node.
#
#   node cmd/run.js --config examples/broadcast.yaml
#   node cmd/run.js --config examples/broadcast.yaml --set broadcast.variant=batched   # challenge 3e
#   node cmd/run.js --config examples/broadcast.yaml --set engine=sim                  # run in the simulator
#
# To detect loss, the `topology` variant uses acknowledgments, and `flood` does nothing. The others attach a digest, or
# summary, of the sender's values, which is much cheaper than acknowledgments.
#
# The built-in solutions keep their state in memory. After a restart, a node recovers values from its peers, but loses
# any that it had acknowledged and not yet sent. Each node can resend only the latest 65,536 values.

experiment: broadcast
nodes: { count: 25 }

broadcast:
  variant: direct # direct | batched | star | tree | topology | flood
  rate: 100
  loadMs: 20000
  recoveryMs: 10000

network: { delayMs: 100 }

faults:
  schedule: [] # try [{fault: partition, nodes: minority, atMs: 5000, forMs: 5000}]
