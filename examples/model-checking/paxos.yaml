# yaml-language-server: $schema=../../docs/config.schema.json
#
# Three servers choose a single value while two clients propose different ones.
#
#   node cmd/murmuration.js explore --config examples/model-checking/paxos.yaml
#   node cmd/murmuration.js explore --config examples/model-checking/paxos.yaml --restarts 1
#   node cmd/murmuration.js explore --config examples/model-checking/paxos.yaml --restarts 1 --set 'protocol.settings.bug=nothing saved'
experiment: protocol
protocol: { file: ./paxos.mjs, forMs: 1000 }
nodes: { count: 5 } # three servers, two clients
network: { delayMs: { mean: 20 } }
