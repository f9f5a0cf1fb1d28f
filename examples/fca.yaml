# yaml-language-server: $schema=../docs/config.schema.json
#
# Seven nodes agree on a clock reading, and two of them are Byzantine. The maximum skew between correct clocks is
# known, so a node ignores values that are too far from most of the others (Mahaney and Schneider 1985). Each round
# multiplies the bound on the spread by 2f/n. The trade-off is that values can fall outside the range of honest
# inputs, by up to f/(n - 2f) of their spread. The `validity` check allows for this.
#
# Try: --set faults.liars.strategy=extreme        extreme values are ignored immediately
#      --set agreement.f=3                        rejected because the model requires n > 3f
#      --set agreement.model=sync-byzantine       trims the extreme values instead, and stays within the range
experiment: agreement
nodes: { count: 7, inputs: [100.1, 100.4, 100.2, 100.9, 100.5, 100, 101] }
agreement:
  model: sync-fca
  rule: mean
  f: 2
  arithmetic: rational # compare distances with the bound exactly
  stop: rounds
  epsilon: 0.01
network: { delayMs: { min: 0, max: 20 }, roundMs: 500 }
faults: { liars: { nodes: 2, strategy: random } }
