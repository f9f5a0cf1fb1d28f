import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { attemptCheck } from '../../../../../pkg/kinds/protocol/checks/second-attempts.ts';
import type { LatestState } from '../../../../../pkg/user-code/states/recorded-state.ts';

const [LOCKED, FREE] = [{ state: 'locked' }, { state: 'free' }];
const REPORTED: LatestState = { recorded: LOCKED, finished: FREE };
const UNREPORTED: LatestState = { recorded: LOCKED, before: FREE };

/** Returns the verdict of a check that requires every crashed node's state to be `FREE`. */
function verdictFor(...states: LatestState[]) {
  const crashed = states.map((state, i) => ({
    id: nodeId(`n${i + 1}`),
    dead: true,
    decision: undefined,
    state,
  }));
  return attemptCheck({ nodes: crashed }, ({ nodes }) =>
    nodes.every(({ state }) => typeof state !== 'string' && state.recorded === FREE),
  ).excuse?.verdict;
}

describe("a check that's violated because two nodes crashed in the middle of a handler", () => {
  it('passes if letting both handlers finish would remove the violation', () => {
    expect(verdictFor(REPORTED, REPORTED)).to.equal('pass');
  });

  it("is inconclusive if one node didn't report its state at the crash point", () => {
    expect(verdictFor(REPORTED, UNREPORTED)).to.equal('unknown');
  });
});
