/** The command `explore` on experiments of the built-in kinds: what it covers, and what it says of the rest. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Process } from '../../../pkg/core/process.ts';
import { GossipProcess } from '../../../pkg/algorithms/gossip/node/gossip-node.ts';
import { LoadedNode } from '../../../pkg/maelstrom/glomers/load/loaded-node.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { kindOf } from '../../../pkg/kinds/kind-lookup.ts';
import type { Exploration } from '../../../pkg/sim/explore/explorer.ts';
import { expectTold } from '../../support/facts.ts';
import { expectRefused } from '../../support/experiments/refusal.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

function load(experiment: object): ExperimentConfig {
  const text = JSON.stringify(experiment);
  return loadConfig({ file: 'x.yaml', text, overrides: { engine: 'sim' } });
}

function explored(experiment: object, statesMax = 100_000): Exploration {
  const config = load(experiment);
  const { explore } = kindOf(config);
  expect(explore).to.be.a('function');
  return explore!(planRun(config, 1).setup, { statesMax });
}

const agreement = (fields: object, inputs: readonly number[] = [0, 0, 1]): object => ({
  experiment: 'agreement',
  nodes: { inputs },
  agreement: { f: 1, epsilon: 0.5, stop: 'local', ...fields },
});

const gossip = (fields: object, others: object = {}): object => ({
  experiment: 'gossip',
  nodes: { count: 3 },
  gossip: { mode: 'spec', messages: { count: 1 }, ...fields },
  ...others,
});

const broadcast = (variant: string): object => ({
  experiment: 'broadcast',
  nodes: { count: 3 },
  broadcast: { variant, topology: 'line', rate: 100, loadMs: 40 },
});

/** Runs a task while nobody hears what n1 says. */
function deafened<M, T>(process: Pick<Process<M>, 'step'>, task: () => T): T {
  const { step } = process;
  process.step = function hear(event, now) {
    return event.kind === 'message' && event.from === 'n1' ? [] : step.call(this, event, now);
  };
  try {
    return task();
  } finally {
    process.step = step;
  }
}

describe('built-in kinds in small scope', () => {
  const holding: Readonly<Record<string, object>> = {
    'agreement in doubles whose nodes stop by themselves': agreement({ arithmetic: 'float', f: 0 }),
    'agreement in exact fractions, where nothing is lost': {
      ...agreement({ arithmetic: 'rational', stop: 'rounds' }),
      network: { loss: 0.1 },
    },
    'rumors that reach all, though the origin may crash': gossip(
      {},
      { faults: { plan: [{ node: 'n1', afterSends: 1 }] } },
    ),
    'broadcast along a line': broadcast('flood'),
  };
  for (const [what, experiment] of Object.entries(holding)) {
    it(`holds in all runs: ${what}`, () => {
      const { violation, complete, states } = explored(experiment);
      expect({ violation, complete }).to.deep.equal({ violation: undefined, complete: true });
      expect(states).to.be.above(50);
    });
  }

  it('finds what a model does not promise: too many crashes', () => {
    const { violation } = explored(agreement({ outsideModel: 'label', epsilon: 0.1 }));
    expect(violation?.text).to.match(/^(?:epsilon-agreement|contraction): /);
  });

  it('finds a rumor, and a value, that a node never gets', () => {
    const lost = deafened(GossipProcess.prototype, () => explored(gossip({})).violation);
    expect(lost?.text).to.match(/^coverage: /);
    expectTold(lost?.text ?? '', 'n2', 'n3', 'n1:1');
    const lacking = deafened(LoadedNode.prototype, () => explored(broadcast('flood')).violation);
    expect(lacking?.text).to.match(/^nothing-lost: /);
    expectTold(lacking?.text ?? '', 'n2', 'n3', 0);
  });

  it('says that it has not seen all, when there is too much to see', () => {
    const { violation, complete } = explored(agreement({ epsilon: 0.01 }, [0, 0, 1, 1]), 1000);
    expect({ violation, complete }).to.deep.equal({ violation: undefined, complete: false });
  });

  const refused: readonly (readonly [object, advice: string])[] = [
    [agreement({ model: 'sync-crash', stop: 'rounds' }), 'agreement.model=async-crash'],
    [agreement({ stop: 'master' }), 'agreement.stop=local'],
    [gossip({ mode: 'reliable' }), 'gossip.mode=spec'],
    [{ ...gossip({ mode: 'spec' }), engine: 'sim', nodes: { count: 2000 } }, 'nodes.count=3'],
    [broadcast('direct'), 'broadcast.variant=flood'],
  ];
  for (const [experiment, advice] of refused) {
    it(`refuses what depends on time, with advice: ${advice}`, () => {
      expectRefused(() => explored(experiment), 'ERR_EXPLORE', `--set ${advice}`);
    });
  }
});
