# yaml-language-server: $schema=../../docs/config.schema.json
#
# One asymmetric, one symmetric, and one benign fault (Kieckhafer and Azadmanesh 1994, "Reaching approximate agreement
# with mixed-mode faults"). The paper needs n > 3a + 2s + b = 6, so seven nodes converge and six often don't. We can't
# verify which role a custom attacker plays, so the runs are labeled as outside the model.
#
#   node cmd/run.js --config examples/papers/mixed-faults.yaml --out runs/mixed-faults
#   node cmd/murmuration.js report runs/mixed-faults --to svg --y finalSpread --out mixed-faults.svg
#
# To combine kinds of faults in your own experiment, set `outsideModel: label`, and write an attacker that acts
# according to `self`, as mixed-faults.mjs does.

experiment: agreement
engine: sim
seed: 1
nodes: { count: 7 }
agreement:
  model: sync-mixed
  rule: midpoint
  f: 3
  mixed: { asymmetric: 1, symmetric: 1, benign: 1 }
  outsideModel: label
  stop: { after: 10 }
faults:
  liars: { nodes: [n1, n2, n3], strategy: { file: ./mixed-faults.mjs } }
sweep:
  repeat: 10
  nodes.count: [6, 7]
