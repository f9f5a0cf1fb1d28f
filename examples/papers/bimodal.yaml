# A gossip multicast reaches every surviving node only if its fan-out is high enough.
# Source: Kermarrec, Massoulié, and Ganesh 2003, "Probabilistic reliable dissemination in large-scale systems".
# Expected figure: 3%, 65%, and 94% of the rumors reach everyone, or 0%, 28%, and 79% with 40 crashes.
#
#   node cmd/run.js --config examples/papers/bimodal.yaml --out runs/bimodal
#   node cmd/murmuration.js report runs/bimodal --to svg --y all --label 'faults.schedule[0].nodes=crashes' --out bimodal.svg
experiment: gossip
engine: sim
seed: 1
nodes: { count: 200 }
trace: { level: sums }
gossip: { mode: spec, messages: { count: 50 } }
faults:
  schedule:
    - { fault: crash, nodes: 0, atMs: 0 }
sweep:
  gossip.fanOut: [4, 6, 8]
  faults.schedule[0].nodes: [0, 40]
