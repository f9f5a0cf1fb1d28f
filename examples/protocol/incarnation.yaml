# Five nodes keep a list of members, while they are restarted, paused and cut off.
# Find the bug:  node cmd/sim.js --config examples/protocol/incarnation.yaml --set 'protocol.settings.bug=same incarnation'

experiment: protocol
engine: sim
protocol:
  file: ./incarnation.mjs
  settings: { probeMs: 100 }
  f: 2
  settleMs: 3000 # the checks look at the nodes this long after the last fault
nodes: { count: 5 }
network: { delayMs: { min: 1, max: 20 } }
faults: { random: { all: 5 } }
