# Four nodes execute requests in the same order. One node is Byzantine and equivocates, behaving differently toward each
# half of its peers.
#
#   node cmd/run.js --config examples/protocol/pbft.yaml --engine sim
#   node cmd/sim.js --config examples/protocol/pbft.yaml --runs 300
#
# To see the simulator find a bug, inject one of these: quorum, no certificates
#
#   node cmd/sim.js --config examples/protocol/pbft.yaml --set protocol.settings.bug=quorum
experiment: protocol
protocol:
  file: ./pbft.mjs
  watch: [view, executed] # the state fields that the invariant can read; it doesn't need the votes
  settings: { patienceMs: 150 } # how long the leader has to handle a request
  f: 1
  forMs: 3000
  load: { rate: 20, forMs: 1000, operations: { add: 1 } }
nodes: { count: 4 }
network: { delayMs: { min: 1, max: 20 } }
faults:
  liars: { nodes: [n1], strategy: equivocate } # the first leader
  random: { partitions: 4, forMs: 1000, lastMs: 300 }
