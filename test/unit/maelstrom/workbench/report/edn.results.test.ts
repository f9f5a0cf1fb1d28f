import { expect } from 'chai';
import { describe, it } from 'mocha';
import { printResults } from '../../../../../pkg/maelstrom/workbench/report/edn.ts';
import { echoNode, floodNode, nodeNames, simulate } from '../../../../support/maelstrom/session.ts';

/** Splits the text into lines and replaces each number with `#`. */
function linesOf(text: string): string[] {
  return text.split('\n').map((line) => line.replaceAll(/\b\d+(?:\.\d+)?\b/g, '#'));
}

const BEGIN = [
  '{:perf {:latency-graph {:valid? true},',
  '        :rate-graph {:valid? true},',
  '        :valid? true},',
  ' :timeline {:valid? true},',
  ' :exceptions {:valid? true},',
  ' :stats {:valid? true,',
  '         :count #,',
  '         :ok-count #,',
  '         :fail-count #,',
  '         :info-count #,',
];

describe('results.edn', () => {
  // Each statistic appears on the same line as it does in Maelstrom's output for the same workload.
  it("matches Maelstrom's line layout for the echo workload", () => {
    const { results } = simulate(echoNode, { nodes: nodeNames(1), concurrency: 1, rate: 5 });
    expect(linesOf(printResults({ ...results, seed: 7 }))).to.deep.equal([
      ...BEGIN,
      '         :by-f {:echo {:valid? true,',
      '                       :count #,',
      '                       :ok-count #,',
      '                       :fail-count #,',
      '                       :info-count #}}},',
      ' :availability {:valid? true, :ok-fraction #},',
      ' :net {:all {:send-count #,',
      '             :recv-count #,',
      '             :msg-count #,',
      '             :msgs-per-op #},',
      '       :clients {:send-count #, :recv-count #, :msg-count #},',
      '       :servers {:send-count #,',
      '                 :recv-count #,',
      '                 :msg-count #,',
      '                 :msgs-per-op #},',
      '       :valid? true},',
      ' :workload {:valid? true, :errors ()},',
      ' :valid? true}',
    ]);
  });

  it("matches Maelstrom's line layout for broadcast, with latencies on the fifth line from the end", () => {
    const { results } = simulate(floodNode, { workload: 'broadcast', rate: 5 });
    const lines = linesOf(printResults(results));
    expect(lines.slice(0, BEGIN.length)).to.deep.equal(BEGIN);
    expect(lines.slice(-14)).to.deep.equal([
      ' :workload {:worst-stale (),',
      '            :duplicated-count #,',
      '            :valid? true,',
      '            :lost-count #,',
      '            :lost (),',
      '            :stable-count #,',
      '            :stale-count #,',
      '            :stale (),',
      '            :never-read-count #,',
      '            :stable-latencies {# #, # #, # #, # #, # #},',
      '            :attempt-count #,',
      '            :never-read (),',
      '            :duplicated {}},',
      ' :valid? true}',
    ]);
  });
});
