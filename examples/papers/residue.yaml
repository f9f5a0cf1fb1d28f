# Rumor mongering with feedback and a counter trades traffic for the share of nodes that it misses.
# Source: Demers et al. 1987, "Epidemic algorithms for replicated database maintenance", table 1.
# Expected figure: residues of 0.18, 0.037, and 0.011 for counters of 1, 2, and 3.
#
#   node cmd/run.js --config examples/papers/residue.yaml --out runs/residue
#   node cmd/murmuration.js report runs/residue --to svg --y residue --y-scale log --out residue.svg
experiment: gossip
engine: sim
seed: 1
nodes: { count: 1000 }
trace: { level: sums }
gossip:
  mode: push
  stop: { counter: 1, reset: true }
  messages: { count: 1 }
sweep:
  repeat: 50
  gossip.stop.counter: [1, 2, 3]
