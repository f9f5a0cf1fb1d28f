/** Tests invariants that are written in ordinary styles. */
import { expect } from 'chai';
import { explore, run } from '../../../pkg/lab/index.ts';
import { expectMentions } from '../../support/facts.ts';
import { protocolExperiments } from '../../support/experiments/protocol-files.ts';

const { javascript } = protocolExperiments();

describe('an invariant', () => {
  for (const [electedAt, verdict] of [
    [400, 'pass'],
    [600, 'fail'],
    [5000, 'fail'],
  ] as const) {
    it(`gets the verdict "${verdict}" if it requires a leader by 500 ms and the election is set for ${electedAt} ms`, async () => {
      const result = await run(
        javascript(`export default {
        start: (node) => node.after(${electedAt}, 'elect'),
        timer(node) { node.state.leads = true; },
        invariants: { soon: ({ at, nodes }) => at < 500 || nodes.some(({ state }) => state.leads) },
      };`),
      );
      expect(result.verdict).to.equal(verdict);
    });
  }

  it("is retried on the handler's final state if it throws on a state that a crash left partially updated", async () => {
    const experiment = javascript(
      `export default {
      start(node) { node.broadcast(1); node.state.seen = []; }, message() {},
      invariants: { empty: ({ nodes }) => nodes.every(({ state }) => state.seen.length === 0) },
    };`,
      { faults: { plan: [{ node: 'n1', afterSends: 1 }] } },
    );
    expect([(await run(experiment)).verdict, explore(experiment).verdict]).to.deep.equal([
      'pass',
      'pass',
    ]);
  });

  it("doesn't see a Byzantine node's input in the model checker", () => {
    const code = `export default { start() {}, invariants: { honest: ({ inputs }) => Object.keys(inputs).join() } };`;
    const { violation } = explore(javascript(code, { faults: { liars: { nodes: ['n2'] } } }));
    expectMentions(violation?.text ?? '', 'n1,n3');
  });
});
