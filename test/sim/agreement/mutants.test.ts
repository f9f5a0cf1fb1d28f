/**
 * Mutants of the built-in algorithms. Simulation testing must find, shrink, and explain each bug. The integrity check
 * recomputes every average, so it catches most such bugs.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  AsyncValueProcess,
  SyncValueProcess,
} from '../../../pkg/algorithms/agreement/rounds/value-process.ts';
import type { ReceivedValue } from '../../../pkg/algorithms/agreement/inbox.ts';
import { nodeAddresses } from '../../../pkg/experiment/schema/nodes.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import { runnerOn, type Runner } from '../../../pkg/lab/search/trial.ts';
import type { AgreementConfig } from '../../../pkg/kinds/agreement/schema.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { experiment, findShrunkFailure, mutated } from '../../support/experiments/search.ts';

/** The private engine method that decides when a round is complete. The mutants replace it. */
interface Gathering {
  gather(own: unknown): readonly ReceivedValue<unknown>[] | undefined;
}

const engineOf = (engine: { readonly prototype: unknown }): Gathering =>
  engine.prototype as Gathering;

const ASYNC = experiment(`
experiment: agreement
nodes: { count: 7, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: async-crash, rule: select, f: 2 }
network: { delayMs: { min: 0, max: 20 }, duplicate: 0.1 }
faults: { crash: { probability: 0.03 } }
`);

const BYZANTINE = experiment(`
experiment: agreement
nodes: { count: 7, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: sync-byzantine, rule: mean, f: 2 }
network: { delayMs: { min: 0, max: 20 } }
faults: { liars: { nodes: 2, strategy: extreme } }
`);

/** Runs the nodes with a different f than the one that the checks assume. */
const misled = (change: (f: number) => number): Runner =>
  runnerOn((plan, context) => {
    const { setup } = plan;
    if (setup.plan.experiment !== 'agreement') throw new Error('f is of agreement');
    const wrong = { ...setup.plan, f: change(setup.plan.f) };
    return simEngine({ fast: true })({ ...plan, setup: { ...setup, plan: wrong } }, context);
  });

interface Mutant {
  readonly name: string;
  readonly config: AgreementConfig;
  readonly run: Runner;
  readonly check: string;
  readonly nodesMax: number;
  readonly tells: readonly Mention[];
}

const without =
  (count: number) =>
  (original: Gathering['gather']): Gathering['gather'] =>
    function (this: Gathering, own) {
      const heard = original.call(this, own);
      return heard === undefined ? undefined : heard.slice(0, Math.max(1, heard.length - count));
    };

const MUTANTS: readonly Mutant[] = [
  {
    name: 'leaves one received value out of the average',
    config: ASYNC,
    run: mutated(engineOf(AsyncValueProcess), 'gather', without(1)),
    check: 'integrity',
    nodesMax: 2,
    tells: ['n1', 0, 1, 2],
  },
  {
    name: 'counts its own value twice',
    config: ASYNC,
    run: mutated(engineOf(AsyncValueProcess), 'gather', (original) => {
      return function (this: Gathering, own) {
        const heard = original.call(this, own);
        return heard?.[0] === undefined ? heard : [heard[0], ...heard];
      };
    }),
    check: 'integrity',
    nodesMax: 2,
    tells: ['n1', 0, 2],
  },
  {
    name: 'replaces received values with 0',
    config: BYZANTINE,
    run: mutated(engineOf(SyncValueProcess), 'gather', (original) => {
      return function (this: Gathering, own) {
        return original.call(this, own)?.map(([from]): ReceivedValue<unknown> => [from, 0]);
      };
    }),
    check: 'validity',
    nodesMax: 2,
    tells: ['n1', 0, '[1, 1]'],
  },
  {
    name: 'trims one value too few on each side',
    config: BYZANTINE,
    run: misled((f) => f - 1),
    check: 'validity',
    nodesMax: 4,
    tells: ['n1', '[0, 1]', 'n4', 1e9],
  },
];

describe('simulation testing of agreement mutants', () => {
  for (const { name, config, run, check, nodesMax, tells } of MUTANTS) {
    it(`catches a mutant that ${name}, and shrinks the failure to at most ${nodesMax} nodes`, async () => {
      const counterexample = await findShrunkFailure({ config, run });
      expect(counterexample?.check).to.equal(check);
      expectMentions(counterexample?.sentence ?? '', ...tells);
      expect(
        counterexample === undefined ? 0 : nodeAddresses(counterexample.config).length,
      ).to.be.within(1, nodesMax);
    });
  }

  it('finds no failure in the unmodified algorithms', async () => {
    for (const config of [ASYNC, BYZANTINE])
      expect(await findShrunkFailure({ config })).to.equal(undefined);
  });
});
