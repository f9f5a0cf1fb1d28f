import { expect } from 'chai';
import { describe, it } from 'mocha';
import { StormDetector } from '../../../../pkg/maelstrom/workbench/storm-detector.ts';

describe('the message storm detector', () => {
  it('names the message type that dominates recent traffic, ignoring earlier heartbeats', () => {
    const storms = new StormDetector(false);
    for (let i = 0; i < 5000; i++) storms.record('heartbeat');
    for (let i = 0; i < 900; i++) storms.record('rumor');
    expect(storms.check(30_000, 5, 9000)).to.match(/900 had type "rumor"/);
  });

  it('tolerates a larger backlog after many operations, or in a run that pauses nodes', () => {
    expect(new StormDetector(false).check(30_000, 2000, 0)).to.equal(undefined);
    expect(new StormDetector(true).check(30_000, 5, 9000)).to.equal(undefined);
    expect(new StormDetector(true).check(30_000, 5, 100)).to.be.a('string');
    expect(new StormDetector(true).check(200_000, 2000, 9000)).to.be.a('string');
  });
});
