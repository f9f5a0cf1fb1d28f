import { expect } from 'chai';
import { loadConfig } from '../../../pkg/config/load.ts';
import { experimentDocument } from '../../../pkg/config/yaml-text.ts';
import { expectMentions } from '../../support/facts.ts';

const PROTOCOL = 'experiment: protocol\nprotocol: {file: ./mine.mjs}\n';
const GOSSIP = 'experiment: gossip\ngossip: {}\nnodes: {count: 4}\n';

const load = (text: string, ...sets: string[]) =>
  loadConfig({ file: 'x.yaml', text, overrides: { sets } });
const warningsOf = (text: string, ...sets: string[]) =>
  load(text, ...sets).fromFiles?.warnings?.join(' ') ?? '';

describe('warnings about likely typos in valid YAML', () => {
  for (const [start, line, named] of [
    [PROTOCOL, 'nodes: {inputs: [20,5, 21,5]}', '20.5'],
    [PROTOCOL, 'nodes: {inputs: [3, 9, 4 7]}', '4 7'],
    [PROTOCOL, 'nodes: {inputs: [1_000, 2_000]}', '2_000'],
    [PROTOCOL, 'nodes: [{input: 1}, {input: l0}]', 'l0'],
    [PROTOCOL, 'nodes: {<<: {inputs: [1, 4 7]}}', '4 7'],
    [GOSSIP, 'sweep: {network.delayMs: [0,1, 0,2]}', '0.1'],
  ] as const) {
    it(`mention "${named}" for the line "${line}"`, () =>
      expectMentions(warningsOf(start + line), named));
  }

  for (const [start, line] of [
    [GOSSIP, 'sweep: {nodes.count: [4,8, 16,32]}'],
    [GOSSIP, 'network: {delayMs: {regions: {a: [ 1,40, 5], b: [40, 1,42], c: [ 5,42, 1]}}}'],
    [PROTOCOL, 'nodes: {inputs: [3, 9, "4 7"]}'],
    [PROTOCOL, 'nodes: {inputs: [red, blue]}'],
  ] as const) {
    it(`don't appear for the line "${line}"`, () => expect(warningsOf(start + line)).to.equal(''));
  }

  it('apply to the value from --set, not the value that it overrides in the file', () => {
    const text = `${PROTOCOL}nodes: {inputs: [1,5, x]}`;
    expect(warningsOf(text, 'nodes.inputs=[1, "y", "z"]')).to.equal('');
    expectMentions(warningsOf(text, 'nodes.inputs=[1, y]'), '--set', 'y');
  });

  it("don't appear when a stored experiment is read back", () => {
    const config = load(`${PROTOCOL}nodes: {inputs: [1, "x", {"<<": 1}]}`);
    expect(load(experimentDocument(config).toString())).to.deep.equal(config);
  });
});
