# yaml-language-server: $schema=../../docs/config.schema.json
#
# Compares a custom rule (mine.mjs) with W-MSR and IABC on a custom graph (network.edges), under three attacks.
# Each combination runs 20 times, with random inputs and one Byzantine node.
#
# Then: node cmd/murmuration.js report runs/latest --to svg --y spread --only attack=split-brain
name: compare
experiment: agreement
seed: 1
engine: sim
nodes: { inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: sync-graph, f: 1, topology: network.edges }
faults: { liars: { nodes: 1, value: 100 } }
sweep:
  repeat: 20
  agreement.rule: [w-msr, iabc, { file: ./mine.mjs }]
  faults.liars.strategy: [split-brain, oscillating, constant]
