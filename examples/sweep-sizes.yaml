# yaml-language-server: $schema=../docs/config.schema.json
#
# Measures how n, f, and the delay affect the rounds and time needed for agreement. The 60 TCP runs take about a minute.
#
# Try: --set engine=sim                          runs the same sweep in the simulator, in two seconds
experiment: agreement
engine: tcp
seed: 1
nodes: { count: 5, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: async-crash, f: 1, epsilon: 0.001 }
network: { delayMs: { min: 1, max: 10 } }
faults: { crash: { probability: 0.03 } }
sweep:
  repeat: 5
  nodes.count: [5, 7, 9]
  agreement.f: [1, 2]
  network.delayMs.max: [10, 40]
