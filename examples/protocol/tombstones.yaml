# Three nodes replicate a set while clients add and remove items.
# Find the bug:  node cmd/sim.js --config examples/protocol/tombstones.yaml --set 'protocol.settings.bug=grace'

experiment: protocol
engine: sim
protocol:
  file: ./tombstones.mjs
  settings: { repairMs: 100, graceMs: 500 }
  f: 1
  settleMs: 3000 # how long to wait after the last fault before running the checks
  load: { rate: 10, forMs: 1000, operations: { add: 1, remove: 1 } }
nodes: { count: 3 }
network: { delayMs: { min: 1, max: 20 } }
faults: { random: { all: 5 } }
