# Five Python nodes choose a single command, even though they're killed at the worst possible moments and have to
# recover from their saved state.
#
#   node cmd/run.js --config examples/protocol/paxos.yaml --engine sim
#   node cmd/sim.js --config examples/protocol/paxos.yaml --runs 100
#
# To see the simulator find a bug, inject one of these: quorum, own command, nothing saved, promise not saved
#
#   node cmd/sim.js --config examples/protocol/paxos.yaml --set 'protocol.settings.bug=nothing saved'
experiment: protocol
protocol:
  program: [python3, ./paxos.py]
  checks: ./one-choice.mjs
  f: 2
  answerMs: 1000 # time limit for responding to every request after the last fault
  load: { rate: 30, forMs: 300, operations: { propose: 1 } }
nodes: { count: 5 }
network: { delayMs: { min: 1, max: 20 } }
faults: { random: { restarts: 8, partitions: 2, forMs: 250, lastMs: 50 } }
