import { expect } from 'chai';
import { describe, it } from 'mocha';
import { protocolRunner } from '../../../support/experiments/own-protocol.ts';

const IDLE = 'export default { start() {} };';

const crash = (nodes: string[], atMs: number) => ({ fault: 'crash', nodes, atMs });

describe('fault coverage for a run', () => {
  const run = protocolRunner();

  for (const { name, schedule, counts, idle = {} } of [
    {
      name: 'counts one crash for each node that a schedule entry targets',
      schedule: [crash(['n1', 'n2'], 10)],
      counts: { crash: { planned: 2, began: 2, effective: 2 } },
    },
    {
      name: 'counts a crash as effective only if the node was still up',
      schedule: [crash(['n1'], 10), crash(['n1', 'n2'], 20)],
      counts: { crash: { planned: 3, began: 3, effective: 2 } },
    },
    {
      name: 'marks a schedule entry as "idle" if all of its nodes were already down',
      schedule: [crash(['n1'], 10), crash(['n1'], 20)],
      counts: { crash: { planned: 2, began: 2, effective: 1 } },
      idle: { 'faults.schedule[1]': 1 },
    },
  ]) {
    it(name, async () => {
      const { exercised } = await run(IDLE, {
        protocol: { f: 2, forMs: 100 },
        faults: { schedule },
      });
      expect(exercised).to.deep.include({ faults: counts, idle, missed: {} });
    });
  }
});
