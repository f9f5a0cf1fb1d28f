# Four nodes decide on one value. One is Byzantine and equivocates, behaving differently toward each half of its peers.
#
#   node cmd/run.js --config examples/protocol/tendermint.yaml --engine sim
#   node cmd/sim.js --config examples/protocol/tendermint.yaml --runs 300
#
# To see the simulator catch a bug, disable locking:
#
#   node cmd/sim.js --config examples/protocol/tendermint.yaml --set 'protocol.settings.bug=no locks'
experiment: protocol
protocol:
  file: ./tendermint.mjs
  settings: { patienceMs: 10 } # how long a node waits for a proposal or for matching votes
  f: 1
nodes: { count: 4, inputs: [10, 20, 30, 40] }
network: { delayMs: { min: 1, max: 60 } }
faults: { liars: { nodes: [n1], strategy: equivocate } } # the first proposer
