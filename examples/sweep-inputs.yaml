# yaml-language-server: $schema=../docs/config.schema.json
#
# Measures whether the number of rounds needed for agreement depends on the node count, or on how many nodes start
# with the same input. Every run uses f = 1, epsilon 0.001, delays of 1 to 5 ms, and a 3% chance of crashing after
# each send.
#
# Inputs always range from 0 to 1. They're evenly spaced, split into two groups, or all equal except for one.
#
# Try: --set sweep.repeat=1000                   gives narrower confidence intervals
#      --set engine=tcp                          uses real processes, one run at a time, and takes a few minutes
experiment: agreement
seed: 1
engine: sim
nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: async-crash, rule: mean, f: 1, epsilon: 0.001 }
network: { delayMs: { min: 1, max: 5 } }
faults: { crash: { probability: 0.03 } }
sweep:
  repeat: 100
  nodes:
    - { count: 4, inputs: [0, 0.33, 0.67, 1] } # evenly spaced
    - { count: 4, inputs: [0, 1, 0, 1] } # two groups
    - { count: 4, inputs: [1, 0, 0, 0] } # all equal except one
    - { count: 8, inputs: [0, 0.14, 0.29, 0.43, 0.57, 0.71, 0.86, 1] }
    - { count: 8, inputs: [0, 1, 0, 1, 0, 1, 0, 1] }
    - { count: 8, inputs: [1, 0, 0, 0, 0, 0, 0, 0] }
    - count: 16
      inputs: [0, 0.07, 0.13, 0.2, 0.27, 0.33, 0.4, 0.47, 0.53, 0.6, 0.67, 0.73, 0.8, 0.87, 0.93, 1]
    - { count: 16, inputs: [0, 1, 0, 1, 0, 1, 0, 1, 0, 1, 0, 1, 0, 1, 0, 1] }
    - { count: 16, inputs: [1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0] }
