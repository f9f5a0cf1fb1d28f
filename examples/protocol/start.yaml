# Five nodes run the protocol in start.mjs. Each starts with a number, and their decisions must be close together.
# Run it:  node cmd/run.js --config examples/protocol/start.yaml

experiment: protocol
protocol:
  file: ./start.mjs
  epsilon: 0.01 # the decisions must be this close together, and within the range of the inputs
  settings: { rounds: 20 } # available to the protocol as node.settings
  f: 2 # maximum number of nodes that can crash
nodes: { count: 5, inputs: { uniform: { min: 0, max: 1 } } } # each node gets a random number as node.input
network:
  delayMs: { min: 1, max: 20 } # each message gets a random delay in this range
  ordered: true # messages on each link arrive in order, as they do over TCP
faults:
  crash: { probability: 0.01 } # chance that a node crashes after each send
