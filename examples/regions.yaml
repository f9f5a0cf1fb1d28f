# yaml-language-server: $schema=../docs/config.schema.json
#
# Measures the latency of a majority quorum across five regions. Each node pings every other node and decides on
# the number of milliseconds it took to hear from three of the five nodes, including itself.
#
#   node cmd/run.js --config examples/regions.yaml
#   node cmd/run.js --config examples/regions.yaml --set 'network.delayMs.nodes={brazil: us}'  # move that node to the US
#
# Delays are half of the median round-trip times between the Azure regions East US, West Europe, Brazil South, Japan
# East, and Australia East in June 2026. The 1 ms delay within a region is an assumption.
# Source: Microsoft, https://learn.microsoft.com/azure/networking/azure-network-latency (CC BY 4.0)

experiment: protocol
engine: sim # with tcp, the results also include the overhead of running five processes
protocol: { file: ./protocol/quorum.mjs }
nodes: [{ id: us }, { id: europe }, { id: brazil }, { id: japan }, { id: australia }]

network:
  delayMs:
    regions: # rows are senders and columns are receivers, in the same order; also accepts a file such as latencies.csv
      us: [1, 42.5, 60.5, 86, 99.5]
      europe: [43.5, 1, 95.5, 119, 135]
      brazil: [60, 93.5, 1, 132.5, 148.5]
      japan: [85.5, 116, 132, 1, 51.5]
      australia: [101.5, 132.5, 149, 52.5, 1]
    jitter: 0.05 # adds up to 5% to each delay, at random
