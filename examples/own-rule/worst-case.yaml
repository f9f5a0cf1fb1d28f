# Compares a custom rule with the built-in ones, each under its own worst inputs and attack.
#
#   node cmd/run.js --config examples/own-rule/worst-case.yaml --out runs/worst
#   node cmd/murmuration.js report runs/worst --to svg --y worstFactor --out worst.svg

experiment: agreement
engine: sim
seed: 1
nodes: { count: 7 }
agreement: { model: sync-byzantine, f: 1 }
faults: { worstCase: true }
sweep:
  repeat: 1
  nodes.count: [7, 10, 13, 16]
  agreement.rule: [{ file: ./middle.mjs }, mean, select]
  agreement.f: [1, 2]
