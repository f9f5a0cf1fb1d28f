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

describe('validation of local nodes', () => {
  it('rejects a missing program with the same message over TCP and in the simulator', () => {
    const [tcp, sim] = ['tcp', 'sim'].map((engine) => {
      const config = experiment({ count: 3 }, MISSING, engine);
      return expectThrowsLabError(() => assertPlannable(config), 'ERR_PROTOCOL', MISSING).message;
    });
    expect(tcp).to.equal(sim);
    const mixed = experiment([{ host: 'alpha' }, {}], MISSING);
    expectThrowsLabError(() => assertPlannable(mixed), 'ERR_PROTOCOL', MISSING);
  });

  it("accepts a program that's missing locally if every node runs on another machine", () => {
    expect(() =>
      assertPlannable(experiment({ count: 3, hosts: ['alpha'] }, MISSING)),
    ).to.not.throw();
    // A manually started master calls planRun() but doesn't launch the nodes, so planRun() must not require the program
    // either.
    expect(planRun(experiment({ count: 3 }, MISSING), 1).nodes).to.have.length(3);
  });

  it('rejects more nodes than can fit in memory', () => {
    const config = experiment({ count: 700 });
    const check = (): void => assertLocalNodesCanRun(config, eightGb);
    expectThrowsLabError(check, 'ERR_MEMORY', 700, '9.8 GB', '8 GB', '--engine sim');
  });

  it('accepts nodes that might fit in memory, are simulated, or run on other machines', () => {
    for (const config of [
      experiment({ count: 500 }),
      experiment({ count: 700 }, 'sh', 'sim'),
      experiment({ count: 700, hosts: ['alpha', 'beta'] }),
    ])
      expect(() => assertLocalNodesCanRun(config, eightGb)).to.not.throw();
  });

  it("uses the cgroup's memory limit instead of physical memory when a limit is set", () => {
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
