import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../../pkg/config/load.ts';
import { planRun } from '../../../../pkg/lab/planner.ts';
import { awkwardFolderIn, runSuggestedCommand } from '../../../support/processes/advice.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

function plansOf(schedule: string): ReturnType<typeof planRun>[] {
  const text = `
experiment: protocol
protocol: { file: ./examples/protocol/counter.mjs, f: 2 }
nodes: { count: 6 }
faults:
  crash: { probability: 0.5 }
  schedule: [${schedule}]
`;
  const config = loadConfig({ file: 'x.yaml', text, overrides: {} });
  return Array.from({ length: 30 }, (_, seed) => planRun(config, seed));
}

describe('random crashes in a protocol experiment', () => {
  it('affect f nodes, none of which are scheduled to restart', () => {
    for (const { setup, schedule } of plansOf('{ fault: restart, nodes: 3, atMs: 50, forMs: 9 }')) {
      const crashed = setup.plan.crashes.map(({ node }) => node);
      expect(crashed).to.have.length(2);
      for (const node of crashed) expect(schedule[0]?.nodes).to.not.include(node);
    }
  });

  it('leave room in the fault budget for scheduled crashes', () => {
    for (const { setup, schedule } of plansOf('{ fault: crash, nodes: one, atMs: 50 }')) {
      const crashed = setup.plan.crashes.map(({ node }) => node);
      expect(crashed).to.have.length(1);
      expect(schedule[0]?.nodes).to.have.length(1).and.to.not.include(crashed[0]);
    }
  });
});

describe("a protocol's external program", () => {
  const folder = temporaryFolders();

  it('can be made executable with the chmod command that the error suggests', () => {
    const program = join(awkwardFolderIn(folder()), 'node');
    writeFileSync(program, '#!/bin/sh\n');
    const text = JSON.stringify({
      experiment: 'protocol',
      engine: 'sim',
      protocol: { program: [program] },
      nodes: { count: 3 },
    });
    const config = loadConfig({ file: 'x.yaml', text, overrides: {} });
    runSuggestedCommand(
      expectThrowsLabError(() => planRun(config, 1), 'ERR_PROTOCOL', 'chmod').message,
    );
    expect(planRun(config, 1).nodes).to.have.length(3);
  });
});
