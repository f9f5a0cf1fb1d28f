# yaml-language-server: $schema=../docs/config.schema.json
#
# Uses the eleven price quotes from price-oracle.yaml, but with unbounded message delays. To tolerate three
# Byzantine nodes, async-byzantine would need 16 nodes, and async-witness would send many more messages. Delphi
# needs only 11 nodes and two communication steps per round, because nodes agree on how close their values are to fixed
# reference values (checkpoints). The trade-off is that a decision can fall outside the range of honest quotes, by up to
# rho0 or the spread of those quotes, whichever is larger. The `validity` check allows for this.
#
# Try: --set faults.liars.strategy=extreme       checkpoints that no honest node supports are ignored
#      --set agreement.delphi.rho0=0.5           adds two levels of checkpoints and one round
#      --set agreement.f=4                       rejected because the model requires n > 3f
#
# Delphi sends up to 50% more messages when the honest inputs differ, and the spread may not shrink in every round. With
# `stop: rounds`, it runs four more rounds than the authors' implementation, because our proven bound is weaker.
experiment: agreement
nodes:
  count: 11
  inputs:
    - 30250.2
    - 30269.12
    - 30269.3
    - 30271.0
    - 30271.81
    - 30272.4
    - 30273.7
    - 30273.7
    - 30273.7
    - 30273.8
    - 30289.99
agreement:
  model: async-delphi
  rule: mean
  f: 3
  delphi: { rho0: 2, delta: 2000 }
  stop: rounds
  epsilon: 2
network: { delayMs: { mean: 10 } }
faults:
  liars: { nodes: [n2, n6, n10], strategy: split-brain }
