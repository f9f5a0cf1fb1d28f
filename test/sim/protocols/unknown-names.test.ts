/** Tests what happens with names that the protocol API doesn't have. */
import { expect } from 'chai';
import { explore, run, search } from '../../../pkg/lab/index.ts';
import { expectMentions } from '../../support/facts.ts';
import { protocolExperiments } from '../../support/experiments/protocol-files.ts';

const { javascript } = protocolExperiments();

describe("a name that isn't part of the protocol API", () => {
  for (const [parts, ...facts] of [
    ['start() {}, checks: { a: ({ nodes }) => nodes.every((it) => !it.alive) }', 'alive', 'dead'],
    ['start(node) { node.state.x = 1; }, invariants: { a: ({ nodes }) => !nodes[0].x }', 'state.x'],
    ['start() {}, invariants: { a: ({ time }) => !(time > 5) }', 'moment.at'],
    ['start() {}, always: { a: () => false }', 'always', 'invariants'],
    ['start() {}, invariants: { safety: { a: () => false } }', 'invariants.safety'],
    ['start(node) { node.leads = true; }, checks: { a: ({ nodes }) => !nodes[0].leads }', 'leads'],
    ['init() {}, message() {}', 'init', 'start'],
  ] as const) {
    it(`makes run(), search(), and explore() inconclusive: { ${parts} }`, async () => {
      const experiment = javascript(`export default { ${parts} };`);
      for (const found of [
        await run(experiment),
        await search(experiment, { runs: 2 }),
        explore(experiment),
      ]) {
        expect(found.verdict).to.equal('unknown');
        expectMentions(JSON.stringify('config' in found ? found.checks : found), ...facts);
      }
    });
  }

  it('only triggers a warning in a handler', async () => {
    const experiment = javascript('export default { start: (node) => node.n };');
    for (const { warnings = [] } of [
      await run(experiment),
      await search(experiment, { runs: 2 }),
      explore(experiment),
    ])
      expectMentions(warnings.join(), 'node.n', 'node.ids.length');
  });

  it("triggers no warning if it's a user-defined helper, setting, or field", async () => {
    const { warnings, verdict } = await run(
      javascript(`export default {
      timeout: 5, rules: { a: () => 1 }, init() {},
      start(node) { this.init(this.rules.a()); node.cache ??= node.settings.size ?? node.state.size; },
    };`),
    );
    expect([verdict, warnings]).to.deep.equal(['pass', undefined]);
  });
});
