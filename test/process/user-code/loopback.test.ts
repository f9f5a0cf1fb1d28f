import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

const CODE = `export default {
  state: () => ({ got: [] }),
  start(node) {
    for (const message of [1, 1, null, 2]) node.send(node.id, message);
    node.state.got.push('sent');
  },
  message(node, message, from) {
    if (from === node.id && node.state.got.push(message) === 5) node.decide(node.state.got);
  },
};`;

describe("a node's messages to itself", () => {
  const inline = inlineProtocols();

  for (const engine of ['sim', 'tcp'] as const) {
    it(`arrive later and in order despite network faults, and aren't traffic (${engine})`, async () => {
      const result = await run(inline(CODE, { network: { loss: 0.9, duplicate: 0.9 } }), {
        engine,
      });
      expect(result).to.have.deep.nested.property('nodes[0].decision', ['sent', 1, 1, null, 2]);
      expect([result.verdict, result.traffic.sent]).to.deep.equal(['pass', 0]);
    });
  }
});
