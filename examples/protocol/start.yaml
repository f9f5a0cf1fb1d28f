# Five nodes run the protocol in start.mjs. Each begins with a number, and they decide on numbers close together.
# Run it:  node cmd/run.js --config examples/protocol/start.yaml

experiment: protocol
protocol:
  file: ./start.mjs
  settings: { rounds: 20, within: 0.01 } # node.settings in the protocol
  f: 2 # at most so many nodes crash
nodes: { count: 5, inputs: { uniform: { min: 0, max: 1 } } } # node.input
network:
  delayMs: { min: 1, max: 20 } # each message takes so long
  ordered: true # and none overtakes an earlier one of its sender, as over TCP
faults:
  crash: { probability: 0.01 } # after each message that a node sends
  random: { all: 2, restarts: 0, partitions: 0, splits: 0, forMs: 200, lastMs: 200 } # leave out the zeros once your nodes repeat lost messages
