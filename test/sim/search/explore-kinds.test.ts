/** Model checking of the built-in experiment types: what `explore` covers, and how it reports what it skips. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Process } from '../../../pkg/core/process.ts';
import { GossipProcess } from '../../../pkg/algorithms/gossip/node/gossip-node.ts';
import { LoadedNode } from '../../../pkg/maelstrom/glomers/load/loaded-node.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { exploreExperiment, type ExploreReport } from '../../../pkg/lab/explore/explore.ts';
import { expectMentions } from '../../support/facts.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';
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

/** Runs a task while every node ignores messages from n1. */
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

describe('model checking of built-in experiment types', () => {
  const holding: Readonly<Record<string, object>> = {
    'floating-point agreement with local termination': agreement({ arithmetic: 'float', f: 0 }),
    'agreement with rational arithmetic': agreement({ arithmetic: 'rational', stop: 'rounds' }),
    'rumor spreading when the origin can crash': gossip(
      {},
      { faults: { plan: [{ node: 'n1', afterSends: 1 }] } },
    ),
    'broadcast on a line topology': broadcast('flood'),
  };
  for (const [what, experiment] of Object.entries(holding)) {
    it(`passes ${what}`, () => {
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
    it(`is inconclusive and names what it didn't cover: ${named.source}`, () => {
      const { verdict, leftOut } = explored(experiment);
      expect(verdict).to.equal('unknown');
      expect(leftOut.join()).to.match(named);
    });
  }

  it('finds a violation when f exceeds what the fault model tolerates', () => {
    const { violation } = explored(agreement({ outsideModel: 'label', epsilon: 0.1 }));
    expect(violation?.text).to.match(/^(?:epsilon-agreement|contraction): /);
  });

  it('detects a rumor or a broadcast value that never reaches some nodes', () => {
    const lost = deafened(GossipProcess.prototype, () => explored(gossip({})).violation);
    expect(lost?.text).to.match(/^coverage: /);
    expectMentions(lost?.text ?? '', 'n2', 'n3', 'n1:1');
    const lacking = deafened(LoadedNode.prototype, () => explored(broadcast('flood')).violation);
    expect(lacking?.text).to.match(/^nothing-lost: /);
    expectMentions(lacking?.text ?? '', 'n2', 'n3', 0);
  });

  it('reports an incomplete result when it hits the state limit', () => {
    const { violation, complete } = explored(agreement({ epsilon: 0.01 }, [0, 0, 1, 1]), 1000);
    expect({ violation, complete }).to.deep.equal({ violation: undefined, complete: false });
  });

  const refused: readonly (readonly [object, advice: string])[] = [
    [agreement({ model: 'sync-crash', stop: 'rounds' }), "'agreement={model: async-crash"],
    [agreement({ stop: 'master' }), 'agreement.stop=rounds'],
    [gossip({ mode: 'reliable' }), 'gossip.mode=spec'],
    [{ ...gossip({ mode: 'spec' }), engine: 'sim', nodes: { count: 2000 } }, 'nodes.count=3'],
    [broadcast('direct'), 'broadcast.variant=flood'],
  ];
  for (const [experiment, advice] of refused) {
    it(`rejects an unsupported experiment and suggests ${advice}`, () => {
      expectThrowsLabError(() => explored(experiment), 'ERR_EXPLORE', `--set ${advice}`);
    });
  }
});
