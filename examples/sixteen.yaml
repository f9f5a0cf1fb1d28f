# yaml-language-server: $schema=../docs/config.schema.json
#
# Another name for crashes-16-nodes.yaml, which has the full description.
experiment: agreement
nodes:
  count: 16
  inputs: { uniform: { min: 0, max: 1 } }
agreement: { model: async-crash, rule: select, f: 5, epsilon: 0.001 }
network: { delayMs: { min: 0, max: 20 } }
faults: { crash: { probability: 0.03 } }
