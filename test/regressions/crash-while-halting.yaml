# yaml-language-server: $schema=../../docs/config.schema.json
#
# A node must record its decision before announcing it. Here, n4 crashes while broadcasting HALTED, after
# sending its final value to n1. If that decision isn't recorded, n1 uses a value in round 2 that no node
# reported. Found by swarm testing (seed 100167) and shrunk in 186 attempts.
name: crash-while-halting
experiment: agreement
seed: 7
engine: sim
nodes: { count: 4, inputs: [1, 0, 0, 0] }
agreement: { model: async-crash, rule: midpoint, f: 1, epsilon: 0.1, stop: local, maxRounds: 10 }
faults: { plan: [{ node: n4, afterSends: 4 }] }
