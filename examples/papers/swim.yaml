# SWIM's time to the first suspicion doesn't grow with the size of the group.
# Source: Das, Gupta, and Motivala 2002, "SWIM".
# Expected figure: a flat line near 500 ms, which is one period until a probe and one for it to fail.
#
#   node cmd/run.js --config examples/papers/swim.yaml --out runs/swim
#   node cmd/murmuration.js report runs/swim --to svg --y firstSuspicionMs --out swim.svg
#
# Each node monitors w others, where w = n - 1 with up to 11 nodes, and w is at most 10 in larger clusters. These
# formulas assume at least five nodes:
# - With random targets, a crashed node is first probed after 1/(1 - (1 - 1/w)^w) periods on average, or about 1.5. Our
#   nodes probe in shuffled passes, so no target waits more than two passes. A closed connection triggers a probe at
#   once, unless you set `membership.hideDeaths`.
# - With loss rate q, a probe's two direct and three indirect pings to a live node all fail with probability
#   (1 - (1 - q)^2)^2 (1 - (1 - q)^4)^3. That's 0.000002% at 1% loss, 0.006% at 5%, and 0.15% at 10%.
# - Once C <= 3 other nodes confirm a suspicion, its timeout is 5 - 4 ln(C + 1)/ln 4 times the minimum.
experiment: gossip
engine: sim
seed: 1
nodes: { count: 8 }
forMs: 9000
membership: { hideDeaths: true, detectMs: 6000 }
faults:
  schedule:
    - { fault: crash, nodes: 1, atMs: 2000 }
sweep:
  repeat: 20
  nodes.count: [8, 16, 32]
