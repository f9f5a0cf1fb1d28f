# yaml-language-server: $schema=../docs/config.schema.json
#
# Seven drifting clocks start half a second apart and synchronize to within a few milliseconds, even though
# two of them report an early time to some nodes and a late time to others. Messages take 2 to 6 ms, and nodes
# can't tell how long a given message took, which limits how closely the clocks can be synchronized.
#
#   node cmd/run.js --config examples/clocks.yaml

experiment: clocks
engine: sim # only the simulator gives each node its own clock; over TCP, nodes share the system clock
nodes: { count: 7 }

clocks:
  offsetsMs: { uniform: { min: -250, max: 250 } } # or a list with one number per node
  f: 2 # n > 3f
  periodMs: 2000
  rounds: 14

network:
  delayMs: { min: 2, max: 6 }
  clockDrift: 0.0001 # clocks gain or lose up to 0.1 ms per second

faults:
  liars: { nodes: 2 } # the last two nodes report different times to different peers
