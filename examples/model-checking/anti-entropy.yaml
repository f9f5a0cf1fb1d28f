# yaml-language-server: $schema=../../docs/config.schema.json
#
# Periodic push-pull gossip on three nodes. The timers never stop, so the model checker needs --backlog. With the bug, a
# node replaces its version vector instead of merging, so an update can be lost.
#
#   node cmd/murmuration.js explore --config examples/model-checking/anti-entropy.yaml --backlog 2
#   node cmd/murmuration.js explore --config examples/model-checking/anti-entropy.yaml --backlog 2 --set protocol.settings.bug=overwrite
experiment: protocol
protocol: { file: ./anti-entropy.mjs, forMs: 1000, settings: { bug: none } }
nodes: { count: 3 }
