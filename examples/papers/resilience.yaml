# Approximate agreement at the limit n = 3f + 1.
# Source: Dolev et al. 1986, "Reaching approximate agreement in the presence of faults".
# Expected figure: select stays near 10 rounds, while mean grows from 9 to about 20.
#
#   node cmd/run.js --config examples/papers/resilience.yaml --out runs/resilience
#   node cmd/murmuration.js report runs/resilience --to svg --y rounds --out resilience.svg
#
# To grow f with n, this sweeps `nodes.count` alone, and sets `agreement.f: max` and `faults.liars.nodes: f`.
experiment: agreement
engine: sim
seed: 1
nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: sync-byzantine, f: max }
faults:
  liars: { nodes: f, strategy: split-brain }
sweep:
  repeat: 50
  nodes.count: [4, 7, 10, 13]
  agreement.rule: [select, mean]
