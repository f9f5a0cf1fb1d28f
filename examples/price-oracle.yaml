# yaml-language-server: $schema=../docs/config.schema.json
#
# Eleven reporters agree on the price of a bitcoin. The inputs are simultaneous quotes from eleven exchanges in
# July 2023, in US dollars. The quotes span almost $40, and the decisions must be within $2 of each other.
#
# Up to three reporters can fail. With 11 nodes and f = 3, both async-crash (n > 2f) and sync-byzantine (n > 3f)
# are possible, but async-byzantine (n > 5f) would need 16 nodes. Reporters might send false prices, so this
# example uses sync-byzantine. Three reporters send different prices to different peers, but the decisions still
# converge within the range of honest prices.
#
# Try: --set agreement.f=2                       rejected because three Byzantine nodes exceed f
#      --set agreement.model=async-byzantine     rejected because that model requires n > 5f
#      --set faults.liars.strategy=extreme       prices far outside the range are discarded immediately
experiment: agreement
nodes:
  count: 11
  inputs:
    - 30250.2
    - 30269.12
    - 30269.3
    - 30271.0
    - 30271.81
    - 30272.4
    - 30273.7
    - 30273.7
    - 30273.7
    - 30273.8
    - 30289.99
agreement: { model: sync-byzantine, rule: select, f: 3, epsilon: 2 }
network: { delayMs: { min: 0, max: 20 }, roundMs: 500 }
faults:
  liars: { nodes: [n2, n6, n10], strategy: split-brain }
