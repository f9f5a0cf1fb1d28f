# yaml-language-server: $schema=../docs/config.schema.json
#
# Asynchronous Byzantine agreement with n > 3f, using reliable broadcast and witnesses (Abraham, Amit, and
# Dolev 2004). Without reliable broadcast, agreement would require n > 5f. Two of the seven nodes send one value to
# half of their peers and a different value to the rest, but reliable broadcast ensures that all honest nodes
# use the same value.
#   node cmd/run.js --config examples/witness.yaml
# Try: --set faults.liars.strategy=witness-lies   Byzantine nodes misreport which values were delivered
#      --set agreement.f=3                         rejected because 7 nodes tolerate at most two Byzantine nodes
#
# In each round, a node waits until it has every value that n - f nodes, called its witnesses, report having. Any two
# nodes then share n - f values.
experiment: agreement
nodes:
  count: 7
  inputs: [0.30, 0.40, 0.50, 0.90, 0.10, 0.75, 0.20]
agreement:
  model: async-witness
  rule: midpoint
  f: 2
  epsilon: 0.001
network:
  delayMs: { min: 0, max: 20 }
faults:
  liars: { nodes: 2, strategy: broadcast-split }
