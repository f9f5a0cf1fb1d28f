import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId, type NodeId } from '../../../../pkg/core/ids.ts';
import type { Json } from '../../../../pkg/core/json.ts';
import { GossipMonitor } from '../../../../pkg/kinds/gossip/run-monitor.ts';
import { gossipConfig } from '../../../support/experiments/config.ts';
import { expectMentions } from '../../../support/facts.ts';
import { planRun } from '../../../../pkg/lab/planner.ts';
import { kindOf } from '../../../../pkg/kinds/kind-lookup.ts';

const [N1, N2, N3] = ['n1', 'n2', 'n3'].map(nodeId) as [NodeId, NodeId, NodeId];

/** Creates the monitor for a three-node run. */
function monitor(sections: string): GossipMonitor {
  const text = `experiment: gossip\nnodes: {count: 3, inputs: [1, 2, 3]}\n${sections}\n`;
  const { setup } = planRun(gossipConfig({ file: 'x.yaml', text }), 1);
  const made = kindOf(setup.plan).monitor(setup.plan, { schedule: [] });
  if (!(made instanceof GossipMonitor)) throw new Error('not a gossip monitor');
  return made;
}

/** Creates the monitor for a run in which n1 and n2 each publish one rumor. */
const twoRumors = (mode: string, more = ''): GossipMonitor =>
  monitor(`gossip: {mode: ${mode}, messages: {count: 2}}\n${more}`);

function report(
  master: GossipMonitor,
  node: NodeId,
  kind: string,
  fields: Record<string, Json> = {},
): void {
  expect(master.observe({ ...fields, node, seq: 0, at: 0, kind })).to.equal(undefined);
}

const waitedFor = ({ unfinished }: GossipMonitor): string[] => [...unfinished].toSorted();

/**
 * With such a high `roundsMax`, nodes might keep pushing for the whole run, so the monitor doesn't wait for them to
 * stop.
 */
const ENDLESS_PUSH = 'push, roundsMax: 1000';

describe('GossipMonitor', () => {
  it('waits for every node to stop pushing rumors when roundsMax has its default value', () => {
    const master = twoRumors('push');
    for (const node of [N1, N2]) report(master, node, 'publish');
    for (const node of [N1, N2, N3, N3]) report(master, node, 'deliver');
    for (const node of [N1, N1, N2, N2, N3]) report(master, node, 'stopped');
    expect(waitedFor(master)).to.deep.equal(['n3']);
    report(master, N3, 'stopped');
    expect(waitedFor(master)).to.deep.equal([]);
  });

  it('waits until every rumor is published, delivered everywhere, and confirmed by its origin', () => {
    const master = twoRumors('reliable');
    const untilThen = master.conclusion;
    expect(waitedFor(master), 'n3 begins none').to.deep.equal(['n1', 'n2']);
    report(master, N1, 'publish');
    report(master, N2, 'publish');
    expect(waitedFor(master)).to.deep.equal(['n1', 'n2', 'n3']);
    for (const [node, id] of [
      [N2, 'n1:1'],
      [N3, 'n1:1'],
      [N3, 'n2:1'],
      [N1, 'n2:1'],
    ] as const) {
      report(master, node, 'deliver', { id });
    }
    expect(waitedFor(master), 'they do not know it yet').to.deep.equal(['n1', 'n2']);
    report(master, N1, 'complete');
    expect(waitedFor(master)).to.deep.equal(['n2']);
    report(master, N2, 'complete');
    expect(waitedFor(master)).to.deep.equal([]);
    expect(master.conclusion).to.not.equal(untilThen);
  });

  it('ends the run when a custom gossip protocol throws, regardless of later records', () => {
    const master = twoRumors('push');
    report(master, N2, 'threw');
    report(master, N1, 'publish');
    expect(waitedFor(master)).to.deep.equal([]);
    expectMentions(master.conclusion.cause, 'custom protocol', 'n2');
  });

  it('doesn\'t wait for "complete" records in a gossip mode that never produces them', () => {
    const master = twoRumors(ENDLESS_PUSH);
    report(master, N1, 'publish');
    report(master, N2, 'publish');
    for (const node of [N1, N2, N3, N3]) report(master, node, 'deliver');
    expect(waitedFor(master)).to.deep.equal([]);
  });

  it('counts a "deliver" record that arrives before the rumor\'s "publish" record', () => {
    const master = twoRumors(ENDLESS_PUSH);
    report(master, N3, 'deliver', { id: 'n1:1' });
    report(master, N1, 'publish');
    report(master, N2, 'deliver', { id: 'n1:1' });
    expect(waitedFor(master), 'n2 is to begin one').to.deep.equal(['n2']);
    report(master, N2, 'publish');
    report(master, N1, 'deliver');
    report(master, N3, 'deliver');
    expect(waitedFor(master)).to.deep.equal([]);
  });

  it('waits for a crashed node only if it will restart', () => {
    const master = twoRumors(ENDLESS_PUSH);
    report(master, N1, 'publish');
    expect(master.nodeDied(N3, true)).to.equal(undefined);
    expect(waitedFor(master)).to.deep.equal(['n2', 'n3']);
    master.nodeDied(N3, false);
    report(master, N2, 'crash', { afterSends: 1 });
    expect(waitedFor(master)).to.deep.equal([]);

    expect(master.budget.f).to.equal(Infinity);
    report(master, N2, 'publish');
    expect(waitedFor(master), 'to hear what n2 had said before').to.deep.equal(['n1']);
    report(master, N1, 'deliver', { id: 'n2:1' });
    expect(waitedFor(master)).to.deep.equal([]);
  });

  it("doesn't count a rumor twice when a restarted node delivers it again", () => {
    const master = twoRumors(ENDLESS_PUSH);
    report(master, N1, 'publish', { id: 'n1:1' });
    report(master, N2, 'deliver', { id: 'n1:1' });
    report(master, N3, 'deliver', { id: 'n1:1' });
    master.nodeDied(N3, true);
    master.nodeRestarted(N3);
    report(master, N3, 'deliver', { id: 'n1:1' });
    report(master, N2, 'publish', { id: 'n2:1' });
    report(master, N1, 'deliver', { id: 'n2:1' });
    expect(waitedFor(master)).to.deep.equal(['n3']);
    report(master, N3, 'deliver', { id: 'n2:1' });
    expect(waitedFor(master)).to.deep.equal([]);
  });

  it('waits for every node to finish averaging', () => {
    const master = monitor('averaging: {}');
    for (const node of [N1, N2]) report(master, node, 'averaged', { value: 2 });
    report(master, N3, 'average', { cycle: 1, value: 2 });
    expect(waitedFor(master)).to.deep.equal(['n3']);
    report(master, N3, 'averaged', { value: 2 });
    expect(waitedFor(master)).to.deep.equal([]);
  });

  it("doesn't end a run early when its duration is fixed", () => {
    for (const more of ['forMs: 700', 'membership: {}']) {
      const master = twoRumors('push', more);
      for (const node of [N1, N2]) report(master, node, 'publish');
      for (const node of [N1, N2, N3, N3]) report(master, node, 'deliver');
      expect(waitedFor(master), more).to.deep.equal(['n1', 'n2', 'n3']);
    }
    const timed = twoRumors('push', 'forMs: 700');
    expect(timed.endsAt).to.equal(700);
    expect(timed.conclusion.plannedMs).to.equal(700);
  });
});
