# yaml-language-server: $schema=../docs/config.schema.json
#
# Another name for slow-network.yaml, which has the full description.
experiment: agreement
nodes:
  count: 4
  inputs: [0.1, 0.35, 0.6, 0.9]
agreement: { model: async-crash, rule: select, f: 1, epsilon: 0.001 }
network: { delayMs: { min: 1000, max: 5000 } }
faults: { crash: { probability: 0.03 } }
