# yaml-language-server: $schema=../docs/config.schema.json
#
# Uses exact fractions instead of floating-point numbers. Nothing is rounded, so each round's contraction
# factor can be compared exactly with the proven bound. Write fractions as strings. Decimals are exact too,
# so 0.1 means 1/10.
#
# Try: --set 'agreement.epsilon="1/1000000000000000000000"'   a tolerance below floating-point precision
#      --set agreement.arithmetic=float          rejected with an error for each line that has a fraction
#
# docs/reference/algorithms.md has the formulas for these factors, except for `select` in sync-crash and sync-omission,
# where the rule uses every f-th value. Suppose that c nodes fail in a round and s >= 2 don't, and let q = ceil(s/f) and
# r = qf - s. The factor is 1/(q + 1) if r = 0. Otherwise, it's 1/q if c < r + 2, and 2/(q + 1) for larger c. The
# model's factor is the largest for any c from 1 to f.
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
