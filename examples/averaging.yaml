# yaml-language-server: $schema=../docs/config.schema.json
#
# Twenty nodes compute the mean of their inputs, even though no node sees every input. In each cycle,
# every node exchanges estimates with a peer, and both keep the average.
#
#   node cmd/run.js --config examples/averaging.yaml

experiment: gossip
nodes:
  count: 20
  inputs: { uniform: { min: 0, max: 100 } }

averaging:
  protocol: push-pull # push-pull | push-sum | pairwise
  cycleMs: 100
  cycles: 20

# When a node crashes, its share of the sum is lost. The report shows how much that shifts the result.
# faults: { plan: [{ node: n3, afterSends: 4 }] }
