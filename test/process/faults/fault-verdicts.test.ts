/** The cases from `sim/fault-verdicts.test.ts` that need the command line or real processes. */
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { readReport } from '../../../pkg/lab/report-file.ts';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const fixture = (name: string): string => join(REPO_ROOT, 'test/fixtures/verdicts', `${name}.yaml`);

describe('the verdicts of a TCP run with faults', () => {
  const cases = [
    ['for agreement with a permanently paused node', 'after-the-end-agreement'],
    ['for gossip with a permanently paused node', 'paused-for-good'],
    ['when a restarted node must learn which peers have crashed', 'up'],
  ] as const;
  for (const [title, name] of cases) {
    it(`match the simulated verdicts ${title}`, async () => {
      const [tcp, sim] = [
        await run(fixture(name), { engine: 'tcp' }),
        await run(fixture(name), { engine: 'sim' }),
      ];
      const verdicts = ({ checks }: typeof tcp) =>
        checks.map((check) => `${check.name} ${check.verdict}`);
      expect(verdicts(tcp)).to.deep.equal(verdicts(sim));
      if (tcp.experiment === 'gossip') expect(tcp.measures.rumors?.coverage).to.equal(2 / 3);
    });
  }
});

describe("a sweep's table and plots", () => {
  let bench: ProcessWorkspace;
  beforeEach(() => void (bench = new ProcessWorkspace()));
  afterEach(() => bench.clear());

  async function sweep(name: string) {
    const command = bench.lab('run', ['--config', fixture(name), '--out', bench.path('out')]);
    await command.end();
    return { table: command.stdout, figures: readReport(bench.path('out/report.html')).figures };
  }

  it('use distinct labels for long values that share a prefix', async () => {
    const { figures } = await sweep('sweep-long-values');
    const names = figures.flatMap((figure) =>
      figure.kind === 'lines' ? [figure.series.map(({ name }) => name)] : [],
    );
    expect(names[0]).to.have.length(2);
    expect(names[0]?.join()).to.match(/50.*900/);
  });

  it("don't round incomplete coverage up to 1", async () => {
    expect((await sweep('sweep-coverage')).table).to.match(/│ 8 .*│ 0\.999\d/);
  });

  it('show how many runs detected a crash when only some did', async () => {
    expect((await sweep('sweep-detection')).table).to.match(/in only [1-3] of 4/);
  });
});
