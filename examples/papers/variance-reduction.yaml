# Push-pull averaging shrinks the variance by a constant factor in each cycle.
# Source: Jelasity, Montresor, and Babaoglu 2005, "Gossip-based aggregation in large dynamic networks".
# Expected figure: two straight lines, with factors of 0.29 (complete graph) and 0.48 (hypercube).
#
#   node cmd/run.js --config examples/papers/variance-reduction.yaml --out runs/variance-reduction
#   node cmd/murmuration.js report runs/variance-reduction --to svg --y variance --out variance-reduction.svg
experiment: gossip
engine: sim
seed: 1
nodes: { count: 64, inputs: { uniform: { min: 0, max: 1 } } }
averaging: { protocol: push-pull, stop: { after: 40 } }
network: { latencyMs: 0 }
sweep:
  repeat: 20
  averaging.topology: [complete, hypercube]
