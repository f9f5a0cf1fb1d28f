/** The command `explore` on experiments of the built-in kinds: what it covers, and what it says of the rest. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Process } from '../../../pkg/core/process.ts';
import { GossipProcess } from '../../../pkg/algorithms/gossip/node/gossip-node.ts';
import { LoadedNode } from '../../../pkg/maelstrom/glomers/load/loaded-node.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { exploreExperiment, type ExploreReport } from '../../../pkg/lab/explore/explore.ts';
import { expectTold } from '../../support/facts.ts';
import { expectRefused } from '../../support/experiments/refusal.ts';
import type { ExperimentConfig } from '../../../pkg/experiment/experiment.ts';
import { finishSearch } from '../../../pkg/sim/explore/search.ts';

function load(experiment: object): ExperimentConfig {
  const text = JSON.stringify(experiment);
  return loadConfig({ file: 'x.yaml', text, overrides: { engine: 'sim' } });
}

function explored(experiment: object, statesMax = 100_000): ExploreReport {
  const config = load(experiment);
  return finishSearch(exploreExperiment(config, 1, { states: statesMax }));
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

const scheduled = (fault: string, more = {}) => ({
  faults: { schedule: [{ fault, nodes: ['n1'], atMs: 5, ...more }] },
});

describe('built-in kinds in small scope', () => {
  const holding: Readonly<Record<string, object>> = {
    'agreement in doubles whose nodes stop by themselves': agreement({ arithmetic: 'float', f: 0 }),
    'agreement in exact fractions': agreement({ arithmetic: 'rational', stop: 'rounds' }),
    'rumors that reach all, though the origin may crash': gossip(
      {},
      { faults: { plan: [{ node: 'n1', afterSends: 1 }] } },
    ),
    'broadcast along a line': broadcast('flood'),
  };
  for (const [what, experiment] of Object.entries(holding)) {
    it(`holds in all runs: ${what}`, () => {
      const { verdict, leftOut, states } = explored(experiment);
      expect({ verdict, leftOut }).to.deep.equal({ verdict: 'pass', leftOut: [] });
      expect(states).to.be.above(50);
    });
  }

  const rounds = agreement({ stop: 'rounds' });
  const flood = broadcast('flood');
  for (const [named, experiment] of [
    [/Message loss/, { ...rounds, network: { loss: 0.1 } }],
    [/Duplicate messages/, { ...rounds, network: { duplicate: 0.1 } }],
    [/Restarts/, { ...rounds, ...scheduled('restart', { forMs: 5 }) }],
    [/faults.schedule\[0\]/, gossip({}, scheduled('pause'))],
    [/gossip.fanOut/, gossip({ fanOut: 1 })],
    [/1 crash/, { ...flood, ...scheduled('crash') }],
  ] as const) {
    it(`does not pass what it has left out: ${named.source}`, () => {
      const { verdict, leftOut } = explored(experiment);
      expect(verdict).to.equal('unknown');
      expect(leftOut.join()).to.match(named);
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
