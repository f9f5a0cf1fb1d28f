# yaml-language-server: $schema=../docs/config.schema.json
#
# Another name for crashes-8-nodes.yaml, which has the full description.
experiment: agreement
nodes:
  count: 8
  inputs: { uniform: { min: 0, max: 1 } }
agreement: { model: async-crash, rule: select, f: 3, epsilon: 0.001 }
network: { delayMs: 5 }
faults: { crash: { probability: 0.03 } }
