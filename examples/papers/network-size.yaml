# yaml-language-server: $schema=../../docs/config.schema.json
#
# Estimating the size of a group that changes (Jelasity, Montresor, and Babaoglu 2005, "Gossip-based aggregation in
# large dynamic networks"). Forty nodes join twenty in the first six seconds, and twenty leave after nine. Each epoch's
# estimate is the size at its start.
#
#   node cmd/run.js --config examples/papers/network-size.yaml --out runs/network-size
#   node cmd/murmuration.js report runs/network-size --to svg --y estimate --x-label epoch --out network-size.svg

experiment: protocol
engine: sim
seed: 1
nodes: { count: 60 }
protocol: { file: ./network-size.mjs, settings: { cycleMs: 40, epochMs: 2000 }, forMs: 12010 }
faults:
  random: { joins: 40, forMs: 6000 }
  schedule: [{ fault: crash, nodes: 20, atMs: 9000 }]
sweep: { repeat: 5 }
