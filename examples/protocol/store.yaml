# A key-value store on five nodes that tolerates two crashes. Client reads and writes must be linearizable.
experiment: protocol
protocol:
  file: ./store.mjs
  f: 2
  load: { rate: 100, forMs: 1000, operations: { read: 2, write: 1 }, keys: 4 }
nodes: { count: 5 }
network: { delayMs: { min: 1, max: 20 } }
faults: { schedule: [{ fault: crash, nodes: [n2], atMs: 400 }] }
