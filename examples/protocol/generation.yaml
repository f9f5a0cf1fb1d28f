# Three nodes gossip about their settings, while they are restarted and their clocks jump.
# Find the bug:  node cmd/sim.js --config examples/protocol/generation.yaml --set 'protocol.settings.bug=wall clock'

experiment: protocol
engine: sim
protocol:
  file: ./generation.mjs
  settings: { gossipMs: 100 }
  f: 1
  settleMs: 3000 # the checks look at the nodes this long after the last fault
nodes: { count: 3 }
network: { delayMs: { min: 1, max: 20 } }
faults: { random: { all: 5 } }
