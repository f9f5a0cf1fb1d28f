# Five nodes maintain a membership list while the simulator restarts, pauses, and partitions them.
# Find the bug:  node cmd/sim.js --config examples/protocol/incarnation.yaml --set 'protocol.settings.bug=same incarnation'

experiment: protocol
engine: sim
protocol:
  file: ./incarnation.mjs
  settings: { probeMs: 100 }
  f: 2
  settleMs: 3000 # how long to wait after the last fault before running the checks
nodes: { count: 5 }
network: { delayMs: { min: 1, max: 20 } }
faults: { random: { all: 5 } }
