# yaml-language-server: $schema=../docs/config.schema.json
#
# A run that takes about half a minute, so that you can query it with cluster-status.mjs.
# Node n2 crashes after 8 s, restarts 8 s later, and catches up.

experiment: agreement
nodes: { count: 5 }
agreement: { f: 2, stop: { after: 12 } }
network: { delayMs: 2000 }
master: { port: 7200 } # a fixed port lets other programs find the master
faults:
  schedule: [{ fault: restart, nodes: [n2], atMs: 8000, forMs: 8000 }]
