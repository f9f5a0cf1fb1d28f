import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { nodeId } from '../../../pkg/core/ids.ts';
import { resolveDraws, toYaml } from '../../../pkg/config/resolved.ts';
import { byzantineIds, nodeAddresses } from '../../../pkg/experiment/schema/nodes.ts';
import { type AgreementConfig, inputsOf } from '../../../pkg/kinds/agreement/schema.ts';
import { agreementConfig, expectIssues, SMALL } from '../../support/experiments/config.ts';
import { withoutOmittedSettings } from '../../../pkg/experiment/omitted-settings.ts';

const load = (text: string, file = 'x.yaml'): AgreementConfig => agreementConfig({ file, text });

const DRAWN_INPUTS = `experiment: agreement
nodes: {count: 4, inputs: {uniform: {min: -1, max: 1}}}
agreement: {f: 1, arithmetic: rational, epsilon: 1/7}
network: {delayMs: {mean: 3}, loss: 0.1}
faults: {crash: {probability: 0.5}}
`;

const LISTED = `experiment: agreement
nodes:
  - {id: alice, input: 1, port: 7001}
  - {input: 2, ip: "::1"}
  - {input: 3}
  - {id: "no", input: 4}
agreement: {model: sync-byzantine, f: 1}
faults: {liars: {nodes: 1, strategy: silent}}
`;

/** Loads two nodes that use the same port. The first runs on the host "alpha", and the second runs on `host`. */
const withHost = (host: string): AgreementConfig => {
  const nodes = `[{input: 0, host: alpha, port: 7001}, {input: 1, host: ${host}, port: 7001}]`;
  return load(`experiment: agreement\nnodes: ${nodes}\nagreement: {f: 0}\n`);
};

const withHosts = (hosts: string, ip: string): AgreementConfig => {
  const nodes = `{inputs: [0, 1], ip: ${ip}, hosts: [${hosts}]}`;
  return load(`experiment: agreement\nnodes: ${nodes}\nagreement: {f: 0}\n`);
};

const withPorts = (ports: string): AgreementConfig =>
  load(`experiment: agreement\nnodes: {inputs: [1, 2, 3], ports: ${ports}}\nagreement: {f: 1}\n`);

describe('toYaml', () => {
  const cases = [
    { name: 'random inputs and crashes', text: DRAWN_INPUTS, crash: 'n2' },
    { name: 'a list of nodes', text: LISTED, crash: undefined },
    { name: 'a minimal experiment', text: SMALL, crash: 'n3' },
  ];
  for (const { name, text, crash } of cases) {
    it(`writes YAML that loads back to the same configuration for ${name}`, () => {
      const config = load(text, 'original.yaml');
      const drawn = {
        seed: 7,
        inputs: nodeAddresses(config).map((_, i) => i / 10),
        crashes: crash === undefined ? [] : [{ node: nodeId(crash), afterSends: 9 }],
        schedule: [],
      };
      const again = load(toYaml(config, drawn), 'other.yaml');
      expect(again).to.deep.equal(resolveDraws(config, drawn));
      expect(again.seed).to.equal(7);
      expect(inputsOf(again)).to.deep.equal(drawn.inputs);
      expect(again.faults.plan).to.deep.equal(drawn.crashes);
      expect({ ...again, seed: 0, nodes: 0, faults: 0 }).to.deep.equal({
        ...withoutOmittedSettings(config),
        seed: 0,
        nodes: 0,
        faults: 0,
      });
      expect(toYaml(again, drawn), 'a fixed point').to.equal(toYaml(config, drawn));
    });
  }

  it('writes an empty crash plan instead of a probability when no crash was chosen', () => {
    const yaml = toYaml(load(DRAWN_INPUTS), {
      seed: 1,
      inputs: [1, 2, 3, 4],
      crashes: [],
      schedule: [],
    });
    expect(yaml).to.contain('plan: []').and.not.contain('probability');
  });

  it('preserves doubles and fractions exactly @slow', async () => {
    const config = load(DRAWN_INPUTS);
    const number = fc.double({ noNaN: true, noDefaultInfinity: true });
    const fraction = fc.tuple(fc.bigInt(), fc.bigInt({ min: 1n })).map(([n, d]) => `${n}/${d}`);
    const inputs = fc.array(fc.oneof(number, fraction), { minLength: 4, maxLength: 4 });
    await fc.assert(
      fc.property(inputs, fc.maxSafeNat(), (values, seed) => {
        const yaml = toYaml(config, { seed, inputs: values, crashes: [], schedule: [] });
        expect(inputsOf(load(yaml))).to.deep.equal(values);
      }),
    );
  });
});

describe('the node roster', () => {
  it('assigns hosts round-robin and ports sequentially', () => {
    const nodes = 'nodes: {inputs: [1, 2, 3], hosts: [alpha, beta], ports: 7100-7102}';
    const places = nodeAddresses(load(`experiment: agreement\n${nodes}\nagreement: {f: 1}\n`));
    expect(places.map(({ host, port }) => `${host} ${port}`)).to.deep.equal([
      'alpha 7100',
      'beta 7101',
      'alpha 7102',
    ]);
  });

  it('sets "host" only on nodes whose entry in the file specifies one', () => {
    const nodes = 'nodes: [{input: 0, host: alpha}, {input: 1}]';
    const places = nodeAddresses(load(`experiment: agreement\n${nodes}\nagreement: {f: 0}\n`));
    expect(places).to.deep.equal([
      { id: 'n1', ip: '127.0.0.1', port: 0, host: 'alpha' },
      { id: 'n2', ip: '127.0.0.1', port: 0 },
    ]);
  });

  it('allows two nodes to share a port only on different hosts', () => {
    expect(nodeAddresses(withHost('beta'))).to.have.length(2);
    expectIssues(() => withHost('alpha'), [['2: nodes[1].port = 7001', 'n1', '127.0.0.1:7001']]);
  });

  it("rejects a port range that's too small or invalid", () => {
    expectIssues(() => withPorts('7100-7101'), [['2: nodes.ports', 2, 3]]);
    for (const none of ['7100', '"7102-7100"', '"65535-65537"', '"0-9"']) {
      expectIssues(() => withPorts(none), [[`2: nodes.ports = ${none}`]]);
    }
  });

  it('rejects a single non-wildcard IP address for several hosts', () => {
    expectIssues(() => withHosts('alpha, beta', '10.0.0.1'), [['2: nodes.ip', 'nodes.hosts']]);
    for (const [hosts, ip] of [
      ['alpha', '10.0.0.1'],
      ['alpha, beta', '0.0.0.0'],
    ] as const) {
      expect(withHosts(hosts, ip), ip).to.be.an('object');
    }
  });

  it('names nodes by position when the file gives no ID', () => {
    expect(nodeAddresses(load(LISTED))).to.deep.equal([
      { id: 'alice', ip: '127.0.0.1', port: 7001 },
      { id: 'n2', ip: '::1', port: 0 },
      { id: 'n3', ip: '127.0.0.1', port: 0 },
      { id: 'no', ip: '127.0.0.1', port: 0 },
    ]);
    expect(nodeAddresses(load(SMALL)).map(({ id }) => id)).to.deep.equal(['n1', 'n2', 'n3']);
  });

  it('marks the last nodes as Byzantine when faults.liars.nodes is a count rather than a list', () => {
    expect(byzantineIds(load(LISTED))).to.deep.equal(['no']);
    expect(byzantineIds(load(LISTED.replace('nodes: 1,', 'nodes: [n3],')))).to.deep.equal(['n3']);
    expect(byzantineIds(load(SMALL))).to.deep.equal([]);
  });
});
