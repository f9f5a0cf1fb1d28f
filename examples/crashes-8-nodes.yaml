# yaml-language-server: $schema=../docs/config.schema.json
#
# Eight nodes with 5 ms delays and up to three crashes. This is small enough to run hundreds of times with
# different seeds. No run should hang or have more than three crashes.
#
# Try: for seed in 1 2 3; do node cmd/run.js --config examples/crashes-8-nodes.yaml --seed $seed --quiet; done
experiment: agreement
nodes:
  count: 8
  inputs: { uniform: { min: 0, max: 1 } }
agreement: { model: async-crash, rule: select, f: 3, epsilon: 0.001 }
network: { delayMs: 5 }
faults: { crash: { probability: 0.03 } }
