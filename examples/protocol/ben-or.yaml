# yaml-language-server: $schema=../../docs/config.schema.json
#
# Six nodes use coin flips to agree on 0 or 1. One is Byzantine and equivocates, behaving differently toward each half
# of its peers. The honest nodes never decide different values, and the decision is always an honest node's input.
#
#   node cmd/run.js --config examples/protocol/ben-or.yaml
#   node cmd/run.js --config examples/protocol/ben-or.yaml --set faults.liars.strategy=alter
#   node cmd/sim.js --config examples/protocol/ben-or.yaml --runs 200     # try 200 seeds
experiment: protocol
protocol:
  file: ./ben-or.ts
  f: 1
nodes: { count: 6, inputs: [0, 1, 0, 1, 1, 0] }
network: { delayMs: { min: 1, max: 20 } }
faults: { liars: { nodes: 1, strategy: equivocate } }
