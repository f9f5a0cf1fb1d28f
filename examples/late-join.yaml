# yaml-language-server: $schema=../docs/config.schema.json
#
# A node joins after all ten rumors have spread, and catches up by anti-entropy. Add --details to see how long that took.
# Without anti-entropy, it never gets them: try --set gossip.mode=spec
experiment: gossip
nodes: { count: 8 }
gossip: { mode: reliable, messages: { count: 10 }, settleMs: 15000 }
faults:
  schedule: [{ fault: join, nodes: [n8], atMs: 2000 }]
