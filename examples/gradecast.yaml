# yaml-language-server: $schema=../docs/config.schema.json
#
# Agreement using gradecast (Ben-Or, Dolev, and Hoch 2010). A node that sends conflicting values is detected and
# ignored from then on. Three of ten nodes use the worst-case Byzantine strategy, which therefore works only once. The
# first round shrinks the spread to f / (n - 2f), matching the proven bound, and the second shrinks it to 0.
#   node cmd/run.js --config examples/gradecast.yaml
# Try: --set agreement.arithmetic=rational   use exact fractions
#
# In general, if t_r nodes disrupt round r, R rounds leave at most (t_1 * ... * t_R)/(n - 2f)^R of the spread. Each
# message holds up to n values.
experiment: agreement
nodes:
  count: 10
  inputs: [0, 0, 0, 1, 1, 1, 1, 0, 0, 0]
agreement:
  model: sync-gradecast
  rule: mean
  f: 3
  epsilon: 0.001
network:
  delayMs: { min: 0, max: 20 }
  roundMs: 1000
faults:
  liars: { nodes: 3, strategy: grade-split }
