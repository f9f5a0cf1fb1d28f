# yaml-language-server: $schema=../docs/config.schema.json
#
# Four nodes run on a slow network, with delays of 1 to 5 seconds. A node has a 3% chance of crashing after each
# message it sends, and at most one node crashes. Decisions must be within 0.001 of each other.
#
# A run takes about 20 seconds. There are at most seven rounds, and each lasts until the second of three messages
# arrives, because a node waits for n - f = 3 values, including its own.
#
# Try: --set 'network.delayMs={min: 1, max: 5}'  runs the same experiment 1,000 times faster
#      --set agreement.rule=midpoint             shrinks the spread to 1/2 per round instead of 1/3
experiment: agreement
nodes:
  count: 4
  inputs: [0.1, 0.35, 0.6, 0.9]
agreement: { model: async-crash, rule: select, f: 1, epsilon: 0.001 }
network: { delayMs: { min: 1000, max: 5000 } }
faults: { crash: { probability: 0.03 } }
