# yaml-language-server: $schema=../docs/config.schema.json
#
# Seven nodes start with yes (1) or no (0) and finish within 1/1000 of each other, despite two Byzantine nodes
# and unbounded delays. This algorithm requires n > 3f, whereas async-byzantine requires n > 5f. A round takes
# two communication steps, compared with four for reliable broadcast (async-witness).
#
# Every round halves the spread. If all honest nodes start with the same value, they keep it.
#
# Try: --set agreement.f=3                        rejected because the model requires n > 3f
#      --set agreement.arithmetic=rational        values in round r are multiples of 1/2^r
#      --set faults.liars.strategy=random         values that no honest node holds are ignored
experiment: agreement
nodes: { count: 7, inputs: [0, 1, 1, 0, 1, 0, 1] }
agreement: { model: async-binary, rule: midpoint, f: 2, stop: rounds, epsilon: 0.001 }
network: { delayMs: { mean: 10 } }
faults: { liars: { nodes: [n6, n7], strategy: withhold-and-split } }
