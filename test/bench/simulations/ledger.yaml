experiment: protocol
engine: sim
protocol:
  file: ./ledger.mjs
  forMs: 2100
  load: { rate: 150, forMs: 2000, operations: { pay: 1 } }
nodes: { count: 4 }
network: { delayMs: { min: 1, max: 10 } }
