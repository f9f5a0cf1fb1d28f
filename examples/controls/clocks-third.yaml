# yaml-language-server: $schema=../../docs/config.schema.json
#
# Must fail: with n = 3f, one faulty clock can keep two correct clocks apart. It reports a later time to the clock
# that's ahead and an earlier time to the one that's behind. Each correct clock is then the median and never adjusts.
#
#   node cmd/run.js --config examples/controls/clocks-third.yaml
#   node cmd/run.js --config examples/controls/clocks-third.yaml --set nodes.count=4 --set 'clocks.offsetsMs=[100, 0, 50, 50]'
name: clocks-third
experiment: clocks
seed: 1
engine: sim
nodes: { count: 3 }
clocks:
  offsetsMs: [100, 0, 50]
  f: 1 # one of the three nodes can fail, so n = 3f
  rounds: 8
  outsideModel: label
network: { delayMs: { min: 2, max: 6 }, clockDrift: 0.0001 }
faults:
  liars: { nodes: [n3] }
