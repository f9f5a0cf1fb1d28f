# yaml-language-server: $schema=../../docs/config.schema.json
#
# Five nodes run Raft leader election despite crashes, restarts, partitions, and lost or duplicated messages.
# An invariant checks after every event that each term has at most one leader.
#
#   node cmd/run.js --config examples/protocol/raft-election.yaml
#   node cmd/sim.js --config examples/protocol/raft-election.yaml --runs 200     # try 200 seeds
experiment: protocol
protocol:
  file: ./raft-election.ts
  settings: { heartbeatMs: 40, electionMs: 150 } # the election timeout is 150 to 300 ms
  f: 1
  forMs: 3000
nodes: { count: 5 }
network: { delayMs: { min: 1, max: 20 }, loss: 0.05, duplicate: 0.1 }
faults:
  crash: { probability: 0.002 } # these crashes are permanent
  schedule:
    - { fault: restart, nodes: minority, atMs: 200, forMs: 5 } # in the middle of the first election
    - { fault: restart, nodes: minority, atMs: 400, forMs: 5 }
    - { fault: partition, nodes: minority, atMs: 800, forMs: 500 }
