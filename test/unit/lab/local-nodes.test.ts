import { totalmem } from 'node:os';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { assertLocalNodesCanRun, machineMemoryBytes } from '../../../pkg/lab/local-nodes.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { assertPlannable } from '../../../pkg/lab/run.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';

function experiment(nodes: object, program = 'sh', engine = 'tcp'): ExperimentConfig {
  const text = JSON.stringify({
    experiment: 'protocol',
    engine,
    protocol: { program: [program] },
    nodes,
  });
  return loadConfig({ file: 'x.yaml', text, overrides: {} });
}

const MISSING = 'murmuration-no-such-program';
const eightGb = (): number => 8e9;

describe('local nodes', () => {
  it('are rejected with the same message over TCP and in the simulator if their program is missing', () => {
    const [tcp, sim] = ['tcp', 'sim'].map((engine) => {
      const config = experiment({ count: 3 }, MISSING, engine);
      return expectThrowsLabError(() => assertPlannable(config), 'ERR_PROTOCOL', MISSING).message;
    });
    expect(tcp).to.equal(sim);
    const mixed = experiment([{ host: 'alpha' }, {}], MISSING);
    expectThrowsLabError(() => assertPlannable(mixed), 'ERR_PROTOCOL', MISSING);
  });

  it("don't need a program that only runs on other machines", () => {
    expect(() =>
      assertPlannable(experiment({ count: 3, hosts: ['alpha'] }, MISSING)),
    ).to.not.throw();
    // A manually started master plans the run too.
    expect(planRun(experiment({ count: 3 }, MISSING), 1).nodes).to.have.length(3);
  });

  it("are rejected if they can't fit in memory", () => {
    const config = experiment({ count: 700 });
    const check = (): void => assertLocalNodesCanRun(config, eightGb);
    expectThrowsLabError(check, 'ERR_MEMORY', 700, '9.8 GB', '8 GB', '--engine sim');
  });

  it('are accepted if they might fit, or if they are simulated or remote', () => {
    for (const config of [
      experiment({ count: 500 }),
      experiment({ count: 700 }, 'sh', 'sim'),
      experiment({ count: 700, hosts: ['alpha', 'beta'] }),
    ])
      expect(() => assertLocalNodesCanRun(config, eightGb)).to.not.throw();
  });

  it("are subject to a cgroup's memory limit", () => {
    const original = process.constrainedMemory.bind(process);
    try {
      process.constrainedMemory = () => 0;
      const unlimited = machineMemoryBytes();
      process.constrainedMemory = () => 1e6;
      expect(unlimited - machineMemoryBytes()).to.equal(totalmem() - 1e6);
    } finally {
      process.constrainedMemory = original;
    }
  });
});
