import { expect } from 'chai';
import { describe, it } from 'mocha';
import { missingSettings } from '../../../pkg/kinds/protocol/missing-settings.ts';
import { run } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

describe("a setting that the experiment doesn't have", () => {
  const inline = inlineProtocols();

  for (const [body, isNamed] of [
    ['if (round === node.settings.k) stop();', true],
    ['const { settings } = node; return round < settings.k;', true],
    ['const { k } = node.settings; return round < k;', true],
    ['const { settings: { k } } = node; return Math.ceil(k);', true],
    ['const own = node.settings; node.after(own.k, 0);', true],
    ['return round < node.settings.given;', false],
    ['return round < node.state.k;', false],
    ["return node.settings.k === 'bug';", false],
    ['return round < (node.settings.k ?? 5);', false],
    ['const { k = 5 } = node.settings; return round < k;', false],
    ['return node.settings.k !== undefined && round < node.settings.k;', false],
    ['if (node.settings.k) return round < node.settings.k;', false],
  ] as const)
    it(`is ${isNamed ? '' : 'not '}named for ${body}`, () => {
      const found = missingSettings(`function step(node, round) { ${body} }`, { given: 1 });
      expect(found.map((text) => text.includes('protocol.settings.k'))).to.deep.equal(
        isNamed ? [true] : [],
      );
    });

  it('is named in the failure that it causes', async () => {
    const code = `export default { start(node) { if (0 < node.settings.rounds) node.decide(1); } };`;
    const { checks } = await run(inline(code));
    expect(checks.find(({ verdict }) => verdict === 'fail')?.detail).to.include(
      'protocol.settings.rounds',
    );
  });
});
