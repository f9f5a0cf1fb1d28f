# yaml-language-server: $schema=../docs/config.schema.json
#
# Nodes leave and rejoin while spreading rumors and monitoring each other. The sweep shows that shorter uptimes reduce
# how many nodes a rumor reaches. Live nodes are wrongly removed from the membership list because of message loss,
# not churn. To see such false removals, try --set network.loss=0.35 --set membership.suspicionMs=50
experiment: gossip
engine: sim
nodes: { count: 12 }
gossip: { mode: spec, fanOut: 4, messages: { count: 20, perSecond: 4 } }
membership: { suspicionMs: 100 }
network: { delayMs: { min: 1, max: 20 }, loss: 0.2 }
faults:
  random: { churn: { stayMs: 5000, awayMs: 1000 }, forMs: 5000 }
sweep:
  repeat: 5
  faults.random.churn.stayMs: [1000, 3000, 10000, 100000]
