# yaml-language-server: $schema=../docs/config.schema.json
#
# Injects faults on a schedule. Three of seven nodes are temporarily partitioned from the other four, one is paused
# and resumed, and one is killed after two nodes have decided. With f = 2, a node waits for five values, so neither
# side can make progress until the partition heals. The nodes then request the messages that were dropped.
#
# Try: --set 'faults.schedule=[{fault: loss, share: 0.3, atMs: 0, forMs: 500}]'   30% loss for the first 500 ms
#      --set 'faults.schedule[2].nodes=3'        rejected because three crashes exceed f
#      --set 'faults.schedule=[{fault: pause, nodes: minority, atMs: 30}]'   rejected because three nodes never resume
experiment: agreement
nodes:
  count: 7 # n1 ... n7
  inputs: [0.30, 0.40, 0.50, 0.90, 0.10, 0.75, 0.20] # one per node
agreement:
  model: async-crash # in this model, delays and temporary partitions only slow the run down
  f: 2 # only the crash below counts toward f, so one more node could fail
  stop: local # each node decides independently, so some decide earlier (requires n > 3f)
network:
  delayMs: { min: 5, max: 20 } # slow enough for a fault to interrupt a round
  resendMs: 100 # a node that's stuck this long requests the dropped messages again
faults:
  schedule:
    - fault: partition # drops messages between these nodes and the rest
      nodes: minority # three of seven, chosen at random
      direction: both # or `in` to drop only incoming messages, or `out` for only outgoing ones
      atMs: 20 # time since the start of the run
      forMs: 200 # duration of the partition
    - fault: pause # sends SIGSTOP to the process, and SIGCONT later
      nodes: [n2] # always n2, whichever side of the partition it's on
      atRound: 2 # when the first node reaches round 2
      forMs: 300 # then the node resumes where it left off
    - fault: crash # sends SIGKILL to the process
      nodes: one # chosen at random
      whenDecided: 2 # after two nodes have decided; crashes are permanent, so there's no forMs
