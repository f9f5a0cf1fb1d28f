# yaml-language-server: $schema=../../docs/config.schema.json
#
# Compares W-MSR with plain Metropolis averaging while one Byzantine node keeps sending the value 2.
# W-MSR discards that value. Metropolis averaging is pulled out of the range of the inputs, so those runs fail.
#
# A mixing matrix is reversible if p_i w_ij = p_j w_ji for all i and j, where p is its left eigenvector for the
# eigenvalue 1. The `contraction` check then verifies that each round leaves at most rho (the convergence rate) of the
# p-weighted Euclidean distance from the limit. For any other matrix, rho describes only the long run and isn't checked.
experiment: agreement
engine: sim
seed: 1
nodes: { inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: sync-graph, topology: network.edges, f: 1 }
faults:
  liars: { nodes: 1, strategy: constant, value: 2 }
  allowOverBudget: true # Metropolis weights need f: 0, so one Byzantine node is over budget.
sweep:
  repeat: 10
  agreement:
    - { model: sync-graph, topology: network.edges, f: 1, rule: w-msr }
    - { model: sync-graph, topology: network.edges, f: 0, weights: metropolis }
