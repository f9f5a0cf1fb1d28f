# yaml-language-server: $schema=../../docs/config.schema.json
#
# Five Python nodes either all commit or all abort, even though two are killed partway through and recover from
# their saved state. A single no vote aborts the transaction.
#
#   node cmd/run.js --config examples/protocol/two-phase-commit.yaml
#   node cmd/sim.js --config examples/protocol/two-phase-commit.yaml --runs 200     # try 200 seeds
experiment: protocol
protocol:
  program: [python3, ./two-phase-commit.py]
  resimulate: true # the program writes no files, so sweeps can reuse its processes
  settings: { everyMs: 20, refuseBelow: 0.1 } # a node with an input below 0.1 votes no
nodes: { count: 5, inputs: { uniform: { min: 0, max: 1 } } }
network: { delayMs: { min: 1, max: 20 }, loss: 0.1 }
faults:
  schedule:
    - { fault: restart, nodes: one, atMs: 15, forMs: 10 } # around the time that the node votes
    - { fault: restart, nodes: one, atMs: 35, forMs: 10 }
