import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

const limitOf = (fields: object) =>
  planRun(configOf({ engine: 'sim', nodes: { count: 4 }, ...fields }, { folder: '.' }), 1).setup
    .runMs;
const gossip = (fields: object) => ({ experiment: 'gossip', ...fields });
const protocol = (fields: object) => ({
  experiment: 'protocol',
  protocol: { file: 'examples/protocol/store.mjs', ...fields },
});
const LATE = {
  faults: { schedule: [{ fault: 'pause', nodes: ['n1'], atMs: 150_000, forMs: 150_000 }] },
};
const RARE = { messages: { count: 20, perSecond: 0.1 } };

describe('the default master.runMs', () => {
  it("covers a protocol's random faults, unless the user set a limit", () => {
    const faults = { random: { churn: { stayMs: 9000, awayMs: 100 }, forMs: 300_000 } };
    expect(limitOf({ ...protocol({}), faults })).to.be.above(300_000);
    expect(limitOf({ ...protocol({}), faults, master: { runMs: 5000 } })).to.equal(5000);
  });

  for (const [what, fields, neededMs] of [
    ['rare rumors', gossip({ gossip: RARE }), 190_000],
    [
      'rare rumors on a graph',
      gossip({ gossip: { ...RARE, mode: 'spec', topology: 'ring' } }),
      190_000,
    ],
    ['slow averaging', gossip({ averaging: { cycles: 40, cycleMs: 5000 } }), 200_000],
    [
      'a long clock period',
      {
        experiment: 'clocks',
        clocks: { offsetsMs: [9, 0, 2, 5], f: 1, rounds: 5, periodMs: 64_000 },
      },
      320_000,
    ],
    [
      'a long broadcast load',
      { experiment: 'broadcast', broadcast: { loadMs: 200_000, rate: 1 } },
      200_000,
    ],
    [
      'a late request',
      protocol({ requests: [{ node: 'n1', name: 'read', atMs: 200_000 }] }),
      200_000,
    ],
    [
      'a long load and settling time',
      protocol({ load: { rate: 1, forMs: 400_000 }, settleMs: 200_000 }),
      600_000,
    ],
    ["a protocol's late fault", { ...protocol({}), ...LATE }, 300_000],
    [
      'a late fault in agreement',
      { experiment: 'agreement', agreement: { f: 1 }, ...LATE },
      300_000,
    ],
  ] as const)
    it(`grows to fit ${what}, but the user's own limit doesn't`, () => {
      expect(limitOf(fields)).to.be.within(neededMs + 1, 3 * neededMs);
      expect(() => limitOf({ ...fields, master: { runMs: 120_000 } })).to.throw('master.runMs');
    });

  it("doesn't change for an experiment that fits", () => {
    expect(limitOf(protocol({ forMs: 119_999 }))).to.equal(120_000);
  });

  it("isn't blamed when another setting is invalid", () => {
    expect(() => limitOf({ ...protocol({ forMs: 200_000 }), seed: 'x' })).to.throw(
      /^(?![^]*runMs)[^]*seed/,
    );
  });
});
