# W-MSR resists an attacker on a changing graph, as long as a robust graph keeps coming back.
# Source: LeBlanc et al. 2013, "Resilient asymptotic consensus in robust networks".
# Expected figure: the spread falls in steps, once every three rounds, although n8 keeps sending 2.
#
#   node cmd/run.js --config examples/papers/changing-graphs.yaml --out runs/changing-graphs
#   node cmd/murmuration.js report runs/changing-graphs --to svg --figure 2 --out changing-graphs.svg
experiment: agreement
engine: sim
seed: 1
nodes: { count: 8, inputs: { uniform: { min: 0, max: 1 } } }
agreement:
  model: sync-graph
  rule: w-msr
  f: 1
  stop: { after: 30 }
  topology:
    sequence:
      - { kind: chord, offsets: [1, 2, 3, 4, 5] }
      - { kind: chord, offsets: [1] }
      - { kind: chord, offsets: [2] }
faults:
  liars: { nodes: [n8], strategy: constant, value: 2 }
