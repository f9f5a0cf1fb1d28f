# yaml-language-server: $schema=../docs/config.schema.json
#
# Every node is set to crash after its first message, but only two actually do, because Murmuration plans the
# crashes before the run and limits them to f nodes.
#
# Try: --set agreement.f=3                       exactly three nodes crash
#      --set 'faults.plan=[{node: n4, afterSends: 2}]'   only n4 crashes, after its second message
experiment: agreement
nodes:
  count: 7
  inputs: [0.30, 0.40, 0.50, 0.90, 0.10, 0.75, 0.20]
agreement: { model: async-crash, rule: select, f: 2, epsilon: 0.001 }
network: { delayMs: { min: 0, max: 20 } }
faults: { crash: { probability: 1 } }
