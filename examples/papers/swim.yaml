# SWIM's time to the first suspicion doesn't grow with the size of the group.
# Source: Das, Gupta, and Motivala 2002, "SWIM".
# Expected figure: a flat line near 500 ms, which is one period until a probe and one for it to fail.
#
#   node cmd/run.js --config examples/papers/swim.yaml --out runs/swim
#   node cmd/murmuration.js report runs/swim --to svg --y firstSuspicionMs --out swim.svg
experiment: gossip
engine: sim
seed: 1
nodes: { count: 8 }
forMs: 9000
membership: { hideDeaths: true, detectMs: 6000 }
faults:
  schedule:
    - { fault: crash, nodes: 1, atMs: 2000 }
sweep:
  repeat: 20
  nodes.count: [8, 16, 32]
