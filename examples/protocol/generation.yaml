# Three nodes gossip their configuration while the simulator restarts them and makes their clocks jump.
# Find the bug:  node cmd/sim.js --config examples/protocol/generation.yaml --set 'protocol.settings.bug=wall clock'

experiment: protocol
engine: sim
protocol:
  file: ./generation.mjs
  settings: { gossipMs: 100 }
  f: 1
  settleMs: 3000 # how long to wait after the last fault before running the checks
nodes: { count: 3 }
network: { delayMs: { min: 1, max: 20 } }
faults: { random: { all: 5 } }
