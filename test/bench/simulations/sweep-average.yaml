experiment: gossip
engine: sim
seed: 1
nodes: { count: 50, inputs: { uniform: { min: 0, max: 1 } } }
averaging:
  { protocol: push-pull, tolerance: 0.000001, topology: { kind: erdos-renyi, probability: 0.4 } }
sweep: { repeat: 300 }
