# yaml-language-server: $schema=./docs/config.schema.json
#
# Seven nodes agree to within 0.001, even though up to three of them crash in the middle of a broadcast.
#
#   node cmd/run.js --config config.yaml
#
# Edit this file, or override a setting for one run with --set agreement.f=1. All other settings have
# defaults, which are listed in docs/reference/experiment-file.md. Errors are reported with a line number before the run starts.

name: first-run # used in the name of the run folder
experiment: agreement
engine: tcp # tcp runs one process per node; sim runs all nodes in one process, in virtual time
# seed: 7 # makes random choices repeatable; by default, a random seed is chosen and printed

nodes:
  # One initial value per node, for n1 to n7. For ten nodes with random values, replace the next line with `count: 10`.
  inputs: [0.30, 0.40, 0.50, 0.90, 0.10, 0.75, 0.20]

agreement:
  model: async-crash # nodes can crash, and delays are unbounded; --list models shows them all
  rule: mean # how a node averages the values it receives; --list rules shows all rules
  f: 3 # maximum number of faulty nodes; this model requires n > 2f
  epsilon: 0.001 # maximum difference between decisions
  # The master sees all values, and names the first round in which they agree. The nodes keep going until they hear that.
  # To let the nodes decide on their own, use `rounds` (computed in advance) or `local` (estimated, and requires n > 3f).
  stop: master

network:
  delayMs: { min: 0, max: 20 } # each message gets a uniformly random delay

faults:
  crash:
    probability: 0.03 # chance of crashing after each send, until f nodes have crashed
