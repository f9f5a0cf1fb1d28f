experiment: protocol
protocol: { file: ./tree.mjs, settings: { height: 200, byId: false } }
nodes: { count: 4 }
network: { delayMs: { min: 1, max: 3 }, ordered: true }
