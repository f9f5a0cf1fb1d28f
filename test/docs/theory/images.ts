/** The images of `docs/theory.md`: guarantees compared, and a simulated run beside what is proven of it. */
import { fileURLToPath } from 'node:url';
import { lowerBoundRatio } from '../../../pkg/algorithms/agreement/bounds/lower-bound.ts';
import type { AgreementSetting } from '../../../pkg/algorithms/agreement/plan.ts';
import { ZERO, toNumber } from '../../../pkg/core/rational.ts';
import { worstCaseSpread } from '../../../pkg/algorithms/agreement/bounds/contraction.ts';
import { invariant } from '../../../pkg/core/errors.ts';
import { reportClocks } from '../../../pkg/kinds/clocks/result.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import type { RunPlan } from '../../../pkg/experiment/plan.ts';
import { simEngine } from '../../../pkg/lab/sim/simulate.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { curvesSvg, type Curve } from './plot.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

const SEED = 7;
const CLOCKS = new URL('../../../../examples/clocks.yaml', import.meta.url);

/** The images by file name. */
export async function theoryImages(): Promise<Readonly<Record<string, string>>> {
  return {
    'rounds.svg': guaranteesSvg(),
    'clocks.svg': await clocksSvg(),
  };
}

function guaranteesSvg(): string {
  const [n, f] = [31, 6];
  const rounds = [0, 1, 2, 3, 4, 5, 6, 7, 8];
  const curve = (name: string, setting: Pick<AgreementSetting, 'model' | 'rule'>): Curve => ({
    name,
    values: rounds.map((round) => toNumber(worstCaseSpread({ ...setting, n, f }, round) ?? ZERO)),
  });
  const setting: AgreementSetting = { model: 'sync-byzantine', rule: 'select', n, f };
  return curvesSvg(
    {
      title: `largest spread that ${f} lying nodes of ${n} can leave, from 1`,
      yLabel: '',
    },
    [
      curve('select', setting),
      curve('midpoint', { ...setting, rule: 'midpoint' }),
      curve('sync-gradecast', { model: 'sync-gradecast', rule: 'mean' }),
      {
        name: 'lower bound',
        values: rounds.map((round) => toNumber(lowerBoundRatio(setting, round))),
      },
    ],
  );
}

async function clocksSvg(): Promise<string> {
  const config = loadConfig({ file: fileURLToPath(CLOCKS) });
  invariant(config.experiment === 'clocks', 'the example is about clocks');
  const run = planRun(config, SEED);
  const { rounds, lowerBoundMs } = reportClocks(run.setup.plan, await recordsOf(run));
  return curvesSvg(
    { title: 'examples/clocks.yaml', yLabel: 'largest difference of two clocks, ms' },
    [
      { name: 'measured', values: rounds.map(({ skewMs }) => skewMs) },
      { name: 'proven', values: rounds.map(({ boundMs }) => boundMs) },
      { name: 'lower bound', values: rounds.map(() => lowerBoundMs) },
    ],
  );
}

/** The trace of a simulated run. */
async function recordsOf(plan: RunPlan): Promise<readonly TraceRecord[]> {
  const records: TraceRecord[] = [];
  await simEngine({ fast: true })(plan, {
    observe: (event) => {
      if (event.kind === 'record') records.push(event.record);
    },
    signal: new AbortController().signal,
    log: () => {},
  });
  return records;
}
