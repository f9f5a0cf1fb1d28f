# yaml-language-server: $schema=../docs/config.schema.json
#
# Sixteen nodes exchange 240 messages per round, and up to five of them crash. Murmuration plans the crashes before
# the run and limits them to f nodes.
#
# Try: --set agreement.f=7                       the maximum for 16 nodes; the spread shrinks only to 1/2 per round
#      --set agreement.f=8                       rejected because the model requires n > 2f
#      --set agreement.stop=local                each node estimates how many rounds it needs (requires n > 3f)
experiment: agreement
nodes:
  count: 16
  inputs: { uniform: { min: 0, max: 1 } }
agreement: { model: async-crash, rule: select, f: 5, epsilon: 0.001 }
network: { delayMs: { min: 0, max: 20 } }
faults: { crash: { probability: 0.03 } }
