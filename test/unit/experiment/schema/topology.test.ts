import { expect } from 'chai';
import { describe, it } from 'mocha';
import { TOPOLOGIES } from '../../../../pkg/algorithms/topology/spec.ts';
import {
  findCut,
  agreementGraphOf,
  topologyOf,
  graphFieldsOf,
} from '../../../../pkg/kinds/agreement/graph.ts';
import {
  agreementConfig,
  configErrorLines,
  expectConfigRejected,
  type Issue,
} from '../../../support/experiments/config.ts';
import { didYouMean } from '../../../support/texts.ts';

const text = (topology: string, { count = 7, f = 1, more = '' } = {}): string =>
  `experiment: agreement
nodes: {count: ${count}, inputs: {uniform: {min: 0, max: 1}}}
agreement:
  model: sync-graph
  rule: iabc
  f: ${f}
  topology: ${topology}
${more}`;

const LABEL = '  outsideModel: label\n';

/** A YAML example of each topology. */
const WRITTEN: Readonly<Record<string, string>> = {
  complete: 'complete',
  line: 'line',
  ring: 'ring',
  star: 'star',
  wheel: 'wheel',
  grid: 'grid',
  'grid-3d': 'grid-3d',
  'torus-3d': 'torus-3d',
  honeycomb: 'honeycomb',
  'imperfect-grid': 'imperfect-grid',
  'imperfect-grid-3d': '{kind: imperfect-grid-3d, seed: 5}',
  'imperfect-honeycomb': 'imperfect-honeycomb',
  'two-cliques': 'two-cliques',
  hypercube: 'hypercube',
  torus: '{kind: torus, columns: 4}',
  tree: '{kind: tree, k: 3}',
  chord: '{kind: chord, offsets: [1, 2, 3]}',
  core: '{kind: core, size: 3}',
  barbell: '{kind: barbell, clique: 3}',
  'random-regular': '{kind: random-regular, degree: 4}',
  'erdos-renyi': '{kind: erdos-renyi, probability: 0.7}',
  'preferential-attachment': '{kind: preferential-attachment, m: 2}',
  'small-world': '{kind: small-world, degree: 4, rewire: 0.2}',
  geometric: '{kind: geometric, radius: 0.5}',
  edges: '["n1 <> n2", "n2>n3"]',
};

describe('agreement.topology', () => {
  it('accepts every registered topology', () => {
    expect(Object.keys(WRITTEN)).to.have.members(Object.keys(TOPOLOGIES));
    for (const [name, yaml] of Object.entries(WRITTEN)) {
      const config = agreementConfig({
        file: 'x.yaml',
        text: text(yaml, { count: 8, more: LABEL }),
      });
      expect(topologyOf(config).kind).to.equal(name);
      expect(agreementGraphOf(config), name).to.have.length(8);
    }
  });

  it('parses one-way and two-way edges between node IDs', () => {
    const yaml = '["n1 > n3", " n2<>n3 "]';
    const config = agreementConfig({ file: 'x.yaml', text: text(yaml, { count: 3, more: LABEL }) });
    expect(agreementGraphOf(config)).to.deep.equal([[2], [2], [1]]);
    expect(graphFieldsOf(config).speaksTo).to.deep.equal({ n1: ['n3'], n2: ['n3'], n3: ['n2'] });
  });

  it('accepts edges written with ->, with <->, or as pairs', () => {
    const yaml = '["n1->n3", "n2 <-> n3", [n3, n1]]';
    const config = agreementConfig({ file: 'x.yaml', text: text(yaml, { count: 3, more: LABEL }) });
    expect(config.agreement.topology).to.deep.equal(['n1 > n3', 'n2 <> n3', 'n3 > n1']);
    expect(agreementGraphOf(config)).to.deep.equal([[2], [2], [0, 1]]);
  });

  it('accepts a large graph that provably tolerates f Byzantine nodes', () => {
    expect(configErrorLines(text('ring', { count: 200, f: 0 }))).to.deep.equal([]);
    expect(configErrorLines(text('{kind: core, size: 5}', { count: 200, f: 2 }))).to.deep.equal([]);
  });

  const refused: readonly (readonly [what: string, text: string, want: Issue])[] = [
    ['a ring in a model that requires a complete graph', text('ring').replace('sync-graph', 'sync-byzantine').replace('iabc', 'mean'), ['7: agreement.topology = "ring"', 'sync-byzantine', 'sync-graph']],
    ['an unknown topology name', text('rong'), ['7: agreement.topology = "rong"', 'complete', 'line', didYouMean('ring')]],
    ["a topology that can't be built with the given node count", text('hypercube'), ['7: agreement.topology = "hypercube"', 7]],
    ['an edge to an unknown node', text('["n1 > n9"]'), ['7: agreement.topology[0] = "n1 > n9"', 'n9', 'n1', 'n7']],
    ['an edge with invalid syntax', text('["n1 = n2"]'), ['7: agreement.topology[0] = "n1 = n2"', 'n1 > n2', 'n1 <> n2']],
    ['a graph that f Byzantine nodes can split', text('ring'), ['7: agreement.topology = "ring"', 'n1', 'n7', 2, 'agreement.outsideModel']],
    ["a graph that's too large to verify", text('{kind: torus, columns: 5}', { count: 20 }), ['7: agreement.topology = {"kind":"torus","columns":5}', 18, 20, 'agreement.outsideModel']],
    ['a large graph in which a node has too few in-neighbors', text('ring', { count: 200 }), ['7: agreement.topology = "ring"', 'n1', 'n2', 2, 'agreement.outsideModel']],
    ["a graph that's too large to verify against non-equivocating Byzantine nodes", `${text('ring', { count: 200 }).replace('iabc', 'w-msr')}faults: {liars: {nodes: 1, strategy: extreme}}`, ['7: agreement.topology = "ring"', 18, 200, 'agreement.outsideModel']],
    ['a large disconnected graph', text('["n1 > n2"]', { count: 19, f: 0 }), ['7: agreement.topology = ["n1 > n2"]', 'n19', 'No node can reach', 'agreement.outsideModel']],
    ["an f that even a complete graph can't tolerate", text('complete', { f: 3 }), ['6: agreement.f = 3', 'sync-graph', 7, 2, 'agreement.outsideModel']],
    ["\"stop: rounds\" when the graph needs more rounds than maxRounds allows", text('{kind: core, size: 3}', { more: '  stop: rounds\n' }), ['8: agreement.stop = "rounds"', 'agreement.maxRounds', 200, 'master']],
    ["\"stop: local\" in the sync-graph model", text('complete', { more: '  stop: local\n' }), ['8: agreement.stop = "local"', 'sync-graph', 'master', 'rounds']],
    ["a rule that sync-graph doesn't support", text('complete').replace('iabc', 'mean'), ['5: agreement.rule = "mean"', 'sync-graph', 'w-msr', 'iabc']],
  ]; // prettier-ignore
  for (const [what, yaml, want] of refused) {
    it(`rejects ${what}`, () => expectConfigRejected(yaml, [want]));
  }

  it('recognizes that a large complete graph tolerates f faults when n > 3f', () => {
    const config = agreementConfig({
      file: 'x.yaml',
      text: text('complete', { count: 100, f: 33 }),
    });
    const graph = agreementGraphOf(config)!;
    expect(findCut(graph, 33)).to.equal('none');
    expect(graphFieldsOf(config).propagation).to.equal(1);
  });
});
