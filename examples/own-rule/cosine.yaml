# yaml-language-server: $schema=../../docs/config.schema.json
#
# W-MSR against a custom attacker, which sends a cosine. The honest nodes agree inside the range of their inputs.
#
#   node cmd/run.js --config examples/own-rule/cosine.yaml --out runs/cosine
#   node cmd/murmuration.js report runs/cosine --to svg --figure 1 --out cosine.svg
experiment: agreement
engine: sim
seed: 1
nodes: { inputs: [10, 25, 40, 55, 70, 85, 50] }
agreement:
  model: sync-graph
  f: 1
  topology: { kind: chord, offsets: [1, 2, 3, 4, 5] }
  stop: { after: 40 }
faults: { liars: { nodes: [n7], strategy: { file: ./cosine.mjs } } }
