# Push-pull averaging shrinks the variance by a constant factor in each cycle.
# Source: Jelasity, Montresor, and Babaoglu 2005, "Gossip-based aggregation in large dynamic networks".
# Expected figure: two straight lines, with factors of 0.29 (complete graph) and 0.48 (hypercube).
#
#   node cmd/run.js --config examples/papers/variance-reduction.yaml --out runs/variance-reduction
#   node cmd/murmuration.js report runs/variance-reduction --to svg --y variance --out variance-reduction.svg
#
# docs/reference/algorithms.md lists each protocol's factor. If you compare your results with the papers or PeerSim,
# expect these differences:
# - For `push-sum`, Kempe et al. use synchronous rounds, which leave about 0.52 of the variance. Our nodes send one
#   after another.
# - The `push-pull` factor of 0.303 assumes a new random order in each cycle, as with `topology: complete`. Without a
#   topology, the first cycle's order is repeated, so later cycles leave about 0.293.
# - All the factors assume that exchanges don't overlap, so make `averaging.cycleMs` at least 20 times the longest
#   delay. At four times, `pairwise` leaves about 0.55 and `push-pull` about 0.39.
# - Our nodes keep choosing crashed peers, even with `membership`, while the papers choose live ones.
# - Our `push-pull` exchanges differences, which conserves the sum but can be unstable when exchanges overlap. PeerSim's
#   tutorial sets both values to their mean, which is stable but doesn't conserve the sum.
experiment: gossip
engine: sim
seed: 1
nodes: { count: 64, inputs: { uniform: { min: 0, max: 1 } } }
averaging: { protocol: push-pull, stop: { after: 40 } }
network: { latencyMs: 0 }
sweep:
  repeat: 20
  averaging.topology: [complete, hypercube]
