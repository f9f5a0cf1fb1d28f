# yaml-language-server: $schema=../docs/config.schema.json
#
# Uses exact fractions instead of floating-point numbers. Nothing is rounded, so each round's contraction
# factor can be compared exactly with the proven bound. Write fractions as strings. Decimals are exact too,
# so 0.1 means 1/10.
#
# Try: --set 'agreement.epsilon="1/1000000000000000000000"'   a tolerance below floating-point precision
#      --set agreement.arithmetic=float          rejected with an error for each line that has a fraction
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
