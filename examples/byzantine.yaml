# yaml-language-server: $schema=../docs/config.schema.json
#
# Two of seven nodes are Byzantine. In every round, they send the largest honest value to half of the other
# nodes and the smallest to the rest. Each node discards the two lowest and two highest values, which keeps
# the honest nodes within the range of honest inputs and still lets them converge.
#
# Try: --set agreement.rule=median               might never converge under this attack
#      --set faults.liars.strategy=silent        the Byzantine nodes send nothing, so every round lasts roundMs
#      --set 'faults={liars: {nodes: 3, strategy: fringe}, allowOverBudget: true}' --set agreement.maxRounds=20
#                                                a third Byzantine node violates n > 3f, so the honest nodes never agree
experiment: agreement
nodes:
  count: 7
  inputs: [0.30, 0.40, 0.50, 0.90, 0.10, 0.75, 0.20]
agreement: { model: sync-byzantine, rule: select, f: 2, epsilon: 0.001 }
network: { delayMs: { min: 0, max: 20 }, roundMs: 500 }
faults:
  liars: { nodes: [n6, n7], strategy: split-brain }
