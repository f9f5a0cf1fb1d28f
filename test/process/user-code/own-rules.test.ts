import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { AgreementResult as Result } from '../../../pkg/kinds/agreement/result.ts';
import { run as runExperiment } from '../../../pkg/lab/index.ts';
import { long } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { tcpRun } from '../../support/processes/tcp-run.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const EXPERIMENT = {
  experiment: 'agreement',
  nodes: { count: 4, inputs: [0, 1, 2, 3] },
  agreement: { f: 1, stop: 'rounds', rule: { file: './mine.ts', factor: '1/2' } },
};

const detailOf = ({ checks }: Result, name: string): string =>
  checks.find((check) => check.name === name)?.detail ?? '';

// Compare only the first 60 rounds, because over TCP, nodes may run a few more before the master stops them.
const valuesIn = ({ rounds }: Result) => rounds.slice(0, 60).map(({ values }) => values);

describe('custom averaging rules over TCP', () => {
  const folder = temporaryFolders();

  async function run(code: string): Promise<Result> {
    const here = folder();
    writeFileSync(join(here, 'mine.ts'), code);
    return tcpRun(EXPERIMENT, join(here, 'run'), { baseFolder: here });
  }

  it('determine the values that the nodes compute', async () => {
    const result = await run(
      "import type { AveragingRule } from 'murmuration/protocol';\n" +
        'const middle: AveragingRule = (values) => (values[0]! + values.at(-1)!) / 2;\n' +
        'export default middle;\n',
    );
    expect(result.verdict).to.equal('pass');
    expectMentions(detailOf(result, 'contraction'), 0.5);
    // Each node uses three of the four inputs, so its midpoint must be 1, 1.5, or 2.
    const values = Object.values(result.rounds[1]?.values ?? {});
    expect(values).to.have.length(4);
    for (const value of values) expect(value).to.be.oneOf([1, 1.5, 2]);
  });

  long('give the same values as in the simulator if they keep state between rounds', async () => {
    const file = join(REPO_ROOT, 'test/fixtures/verdicts/distrust.yaml');
    const simulated = await runExperiment<'agreement'>(file, { engine: 'sim' });
    const result = await tcpRun(file, join(folder(), 'run'));
    expect([result.verdict, simulated.verdict]).to.deep.equal(['fail', 'fail']);
    expect(valuesIn(result)).to.have.length(60).and.deep.equal(valuesIn(simulated));
  });

  long(
    'give the same values as in the simulator if they use settings and random numbers',
    async () => {
      const file = join(REPO_ROOT, 'examples/own-rule/failing-links.yaml');
      const options = { set: { sweep: null, 'agreement.rule.settings.failure': 0.5 } };
      const simulated = await runExperiment<'agreement'>(file, { engine: 'sim', ...options });
      const result = await tcpRun(file, join(folder(), 'run'), options);
      expect([result.verdict, result.engine]).to.deep.equal(['pass', 'tcp']);
      expect(valuesIn(result)).to.have.length(60).and.deep.equal(valuesIn(simulated));
    },
  );

  it('fail the run when they throw, and the error names the node and source line', async () => {
    const result = await run(
      'export default (values: readonly number[]): number => {\n' +
        "  if (values[0]! > 0 && values.at(-1)! > 1) throw new Error('too large');\n" +
        '  return (values[0]! + values.at(-1)!) / 2;\n};\n',
    );
    expect(result.verdict).to.equal('fail');
    const detail = detailOf(result, 'integrity');
    expectMentions(detail, 'mine.ts:2', 'Error: too large');
    expect(detail).to.match(/\bn\d\b/);
  });
});
