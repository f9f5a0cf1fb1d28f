# yaml-language-server: $schema=../../docs/config.schema.json
#
# A single node has no peers to wait for, so it reaches maxRounds before the master's stop message arrives.
# That message still makes the node decide, so the run must wait for the decision.
# Found by swarm testing (seed 2) and shrunk in 30 attempts.
name: lone-node
experiment: agreement
seed: 1
engine: sim
nodes: { count: 1, inputs: [0] }
agreement: { model: sync-byzantine, rule: mean, f: 0, stop: master, maxRounds: 10 }
