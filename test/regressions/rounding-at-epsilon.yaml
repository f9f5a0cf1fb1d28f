# yaml-language-server: $schema=../../docs/config.schema.json
#
# In theory, one round with a convergence factor of 1/10 reduces a spread of 1 to exactly epsilon. In floating point,
# the decisions 0.4 and 0.3 are just over 0.1 apart, so the round count must aim for one part in a million below epsilon.
# Found by swarm testing (seeds 1003545, 2000649, and 3000433) and shrunk in 530 attempts.
name: rounding-at-epsilon
experiment: agreement
seed: 1
engine: sim
nodes: { count: 12, inputs: [0, 0, 0, 0, 0, 1, 1, 1, 0, 0, 0, 1] }
agreement: { model: sync-byzantine, rule: mean, f: 1, epsilon: 0.1, stop: rounds, maxRounds: 3 }
faults: { plan: [{ node: n5, afterSends: 1 }] }
