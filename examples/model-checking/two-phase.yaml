# yaml-language-server: $schema=../../docs/config.schema.json
#
# Four nodes either all commit or all abort, even though any of them can time out.
#
#   node cmd/murmuration.js explore --config examples/model-checking/two-phase.yaml
#   node cmd/murmuration.js explore --config examples/model-checking/two-phase.yaml --set protocol.settings.bug=impatient
#   node cmd/murmuration.js explore --config examples/model-checking/two-phase.yaml --set protocol.f=1  # blocks if n1 crashes
experiment: protocol
protocol: { file: ./two-phase.mjs }
nodes: { count: 4 }
network: { delayMs: { min: 1, max: 60 } }
