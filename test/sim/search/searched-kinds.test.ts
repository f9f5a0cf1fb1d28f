/** Every experiment type supports simulation testing, shrinking, and sweeps. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeAddresses } from '../../../pkg/experiment/schema/nodes.ts';
import { KIND_NAMES, KINDS } from '../../../pkg/kinds/kind-lookup.ts';
import { buildResult } from '../../../pkg/lab/result.ts';
import { shrunkFile } from '../../../pkg/lab/search/shrunk-file.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import { sweepCsv } from '../../../pkg/lab/sweep/csv.ts';
import { expandSweep } from '../../../pkg/lab/sweep/expand.ts';
import type { SweepRun } from '../../../pkg/lab/sweep/runs-file.ts';
import { reportSweep } from '../../../pkg/lab/sweep/report.ts';
import { runSweep } from '../../../pkg/lab/sweep/run-sweep.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { tableRows } from '../../support/documents.ts';
import { read } from '../../support/repository.ts';
import { findShrunkFailure } from '../../support/experiments/search.ts';
import type { ExperimentConfig, KindName, Result } from '../../../pkg/experiment/experiment.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

interface Planted {
  /** An experiment that violates the check. */
  readonly text: string;
  readonly check: string;
  /** The number of nodes in the shrunk experiment. */
  readonly nodes: number;
  /** Matches the settings that shrinking must remove from the original experiment. */
  readonly gone: RegExp;
}

const PLANTED: Readonly<Record<KindName, Planted>> = {
  agreement: {
    text: read('examples/controls/async-crash-half.yaml'),
    check: 'termination',
    nodes: 2,
    gone: /delayMs/,
  },
  gossip: {
    text: `
experiment: gossip
nodes: { count: 6 }
gossip: { messages: { count: 3, from: [n5] } }
membership: { detectMs: 1 }
network: { delayMs: { min: 1, max: 20 } }
faults:
  schedule:
    - { fault: burn, nodes: [n4], atMs: 100, forMs: 200 }
    - { fault: crash, nodes: [n3], atMs: 500 }
`,
    check: 'detection',
    nodes: 2,
    gone: /delayMs|burn|messages/,
  },
  broadcast: {
    text: `
experiment: broadcast
nodes: { count: 5 }
broadcast: { variant: flood, loadMs: 1000, recoveryMs: 1000 }
network: { delayMs: 5, loss: 0.5 }
`,
    check: 'nothing-lost',
    nodes: 2,
    gone: /delayMs/,
  },
  vectors: {
    text: read('examples/controls/vectors-liar.yaml'),
    check: 'validity',
    nodes: 3,
    gone: /liars|delayMs/,
  },
  clocks: {
    text: read('examples/controls/clocks-third.yaml'),
    check: 'agreement',
    nodes: 3,
    gone: /clockDrift|delayMs/,
  },
  protocol: {
    text: `
experiment: protocol
protocol:
  file: ./examples/protocol/averaging.mjs
  settings: { everyMs: 10, rounds: 20, within: 1 }
  f: 1
nodes: { count: 5, inputs: { uniform: { min: 0, max: 1 } } }
network: { delayMs: { min: 1, max: 20 }, loss: 0.2 }
faults: { schedule: [{ fault: pause, nodes: [n4], atMs: 50, forMs: 30 }] }
`,
    check: 'sum is kept',
    nodes: 2,
    gone: /pause|loss/,
  },
};

interface Swept {
  readonly text: string;
  /** The name of a metric. `of` computes its expected value from a run's result. */
  readonly metric: string;
  readonly of: (result: Result) => unknown;
}

const SWEPT: Readonly<Record<KindName, Swept>> = {
  agreement: {
    text: `
experiment: agreement
nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { f: 1 }
sweep: { repeat: 2, nodes.count: [4, 5] }
`,
    metric: 'sent',
    of: ({ traffic }) => traffic.sent,
  },
  gossip: {
    text: `
experiment: gossip
nodes: { count: 10 }
gossip: { mode: spec, messages: { count: 20 }, settleMs: 500 }
sweep: { repeat: 2, gossip.fanOut: [1, 3] }
`,
    metric: 'coverage',
    of: (result) => result.experiment === 'gossip' && result.measures.rumors?.coverage,
  },
  broadcast: {
    text: `
experiment: broadcast
nodes: { count: 4 }
broadcast: { loadMs: 500, recoveryMs: 500 }
sweep: { repeat: 2, broadcast.variant: [direct, star] }
`,
    metric: 'messagesPerOp',
    of: (result) => result.experiment === 'broadcast' && result.measures.messagesPerOp,
  },
  vectors: {
    text: `
experiment: vectors
nodes: { count: 4 }
vectors: { inputs: { uniform: { dimension: 2, min: 0, max: 1 } }, f: 1, epsilon: 0.1 }
sweep: { repeat: 2, nodes.count: [3, 5] }
`,
    metric: 'rounds',
    of: (result) =>
      result.experiment === 'vectors' && result.rounds.findIndex(({ diameter }) => diameter <= 0.1),
  },
  clocks: {
    text: `
experiment: clocks
nodes: { count: 4 }
clocks: { offsetsMs: { uniform: { min: 0, max: 50 } }, f: 1, rounds: 3 }
network: { delayMs: { min: 1, max: 4 } }
sweep: { repeat: 2, nodes.count: [4, 7] }
`,
    metric: 'skewMs',
    of: (result) => result.experiment === 'clocks' && result.rounds.at(-1)?.skewMs,
  },
  protocol: {
    text: `
experiment: protocol
protocol: { file: ./examples/protocol/averaging.mjs, settings: { everyMs: 10, rounds: 9, within: 1 } }
nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } }
sweep: { repeat: 2, protocol.settings.rounds: [9, 20] }
`,
    metric: 'sent',
    of: ({ traffic }) => traffic.sent,
  },
};

function load(text: string): ExperimentConfig {
  return loadConfig({ file: 'x.yaml', text, overrides: { engine: 'sim', seed: 1 } });
}

async function resultOf(config: ExperimentConfig, seed: number): Promise<Result> {
  const plan = planRun(config, seed);
  const records: TraceRecord[] = [];
  const ending = await simEngine({ fast: true })(plan, {
    observe: (event) => {
      if (event.kind === 'record') records.push(event.record);
    },
    signal: new AbortController().signal,
    log: () => undefined,
  });
  return buildResult({ plan, resolved: config, records, ending });
}

describe('every experiment type', () => {
  for (const kind of KIND_NAMES) {
    const { search } = KINDS[kind];
    const planted = PLANTED[kind];
    it(`supports finding and shrinking a planted violation: ${kind}`, async () => {
      const { check } = planted;
      const counterexample = await findShrunkFailure({
        config: load(planted.text),
        runs: 50,
        check,
      });
      expect(counterexample?.check).to.equal(check);
      if (counterexample === undefined) return;
      const { sentence, config } = counterexample;
      expect(sentence).to.match(/\w.*\.$/s);
      // The message must describe the violation, rather than note that the experiment is outside the fault model.
      const { plan } = planRun(config, config.seed ?? 1).setup;
      const label = 'outsideModel' in plan ? plan.outsideModel : undefined;
      if (label !== undefined) expect(sentence).to.not.include(label);
      const text = shrunkFile(counterexample, 'shrunk.yaml');
      const shrunk = load(text);
      expect(nodeAddresses(shrunk), text).to.have.length(planted.nodes);
      expect(planted.text).to.match(planted.gone);
      expect(text.replaceAll(/^#.*$/gm, '')).to.not.match(planted.gone);
      const again = await simRunner(false)(shrunk, counterexample.config.seed ?? 1);
      const finding = again.judgement.checks.find(({ name }) => name === check);
      expect(finding?.verdict, text).to.equal('fail');
    });

    const swept = SWEPT[kind];
    it(`reports the same metrics in a sweep as in individual runs: ${kind}`, async () => {
      const config = load(swept.text);
      const expanded = expandSweep(config);
      const { cells } = expanded;
      const runs: SweepRun[] = [];
      await runSweep({
        cells,
        repeat: 2,
        seed: 1,
        earlier: [],
        done: (run) => runs.push(run),
        signal: new AbortController().signal,
        tcpEngineFor: () => simEngine({ fast: true }),
      });
      expect(runs).to.have.length(4);
      const want = await Promise.all(
        runs.map(async (run) => {
          const cell = cells.find((one) => one.cell === run.cell);
          return cell === undefined ? undefined : swept.of(await resultOf(cell.config, run.seed));
        }),
      );
      expect(runs.map(({ measured }) => measured[swept.metric])).to.deep.equal(want);
      const csv = sweepCsv(reportSweep(config, 1, expanded, runs));
      const [head = [], first = []] = csv.split('\r\n').map((line) => line.split(','));
      const own = runs.flatMap(({ cell, measured }) => (cell === 0 ? measured[swept.metric] : []));
      const mean = own.reduce<number>((sum, value) => sum + (value ?? 0), 0) / own.length;
      expect(Number(first[head.indexOf(`${swept.metric}.mean`)])).to.be.closeTo(mean, 1e-9);
    });

    it(`has documentation for all of its sweep metrics: ${kind}`, () => {
      const documented = tableRows('docs/reference/results.md', 'Experiment', 'Metric')
        .filter(([of]) => of === 'all' || of === `\`${kind}\``)
        .map(([, metric]) => metric);
      expect(documented).to.include.members(search.metrics.map(({ name }) => `\`${name}\``));
      const [, section = ''] = read('docs/reference/results.md').split('\n## Metrics');
      for (const { metric } of search.table.columns) expect(section).to.include(`\`${metric}\``);
    });
  }
});
