import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { millis, nodeId } from '../../../pkg/core/ids.ts';
import { FaultRunner, type FaultPort } from '../../../pkg/lab/faults/fault-runner.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { Supervisor } from '../../../pkg/lab/supervisor.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const nothing = (): void => {};
const PORT: FaultPort = {
  now: () => millis(0),
  after: nothing,
  kill: nothing,
  revive: nothing,
  suspend: nothing,
  resume: nothing,
  burn: nothing,
  setLinks: nothing,
  record: nothing,
};

function supervisorOf(fields: object): Supervisor {
  const config = configOf({ nodes: { inputs: [0, 1, 2] }, ...fields }, { folder: REPO_ROOT });
  const port = { record: nothing, command: nothing, announce: nothing };
  const { plan } = planRun(config, 1).setup;
  return new Supervisor(plan, { schedule: [] }, new FaultRunner([], PORT), port);
}

/** Returns the supervisor's over-budget message, if any, after n1 restarts and n2 is killed externally. */
function afterRestartAndKill(fields: object): string | undefined {
  const supervisor = supervisorOf(fields);
  supervisor.crashed(nodeId('n1'), { cause: 'schedule', planned: true, willRestart: true });
  supervisor.restarted(nodeId('n1'));
  supervisor.crashed(nodeId('n2'), { cause: 'kill', planned: false, willRestart: false });
  return supervisor.overBudget;
}

describe('Supervisor', () => {
  it('counts a restart against the fault budget in agreement experiments but not in custom protocols', () => {
    const protocol = { file: 'test/fixtures/protocol-verdicts/idle.mjs', f: 1 };
    expect(afterRestartAndKill({ experiment: 'protocol', protocol })).to.equal(undefined);
    expect(afterRestartAndKill({ experiment: 'agreement', agreement: { f: 1 } })).to.include('n2');
  });

  it('stops waiting for a node to restart as soon as a permanent crash cancels the restart', () => {
    const supervisor = supervisorOf({ experiment: 'agreement', agreement: { f: 1 } });
    const isAwaited = [true, false].map((willRestart) => {
      supervisor.crashed(nodeId('n1'), { cause: 'schedule', planned: true, willRestart });
      return supervisor.monitor.unfinished.has(nodeId('n1'));
    });
    expect(isAwaited).to.deep.equal([true, false]);
  });
});
