# yaml-language-server: $schema=../docs/config.schema.json
#
# Measures which rule converges fastest with one Byzantine node, and the cost of raising the fault limit (f) to 2.
# Each combination of node count, f, and rule runs 20 times. report.html has a panel for each value of f.
#
# Then: node cmd/murmuration.js report runs/latest --to svg      # export the figures, for example for a paper
name: sweep-rules
experiment: agreement
seed: 1
engine: sim
nodes: { count: 7, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: sync-byzantine, rule: select, f: 1, epsilon: 0.001 }
network: { delayMs: { min: 1, max: 5 }, roundMs: 20 }
faults: { liars: { nodes: 1, strategy: fringe } }
sweep:
  repeat: 20
  nodes.count: [7, 10, 13, 16, 19]
  agreement.f: [1, 2]
  agreement.rule: [select, midpoint, mean]
