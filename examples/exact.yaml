# yaml-language-server: $schema=../docs/config.schema.json
#
# Another name for exact-fractions.yaml, which has the full description.
experiment: agreement
nodes:
  count: 5
  inputs: ['1/3', '2/7', 0.1, 1, 0]
agreement:
  model: async-crash
  rule: select
  f: 2
  epsilon: '1/1000'
  stop: rounds
  arithmetic: rational
network: { delayMs: { min: 0, max: 10 } }
faults: { crash: { probability: 0.03 } }
