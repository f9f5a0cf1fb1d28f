/** Tests a sweep's table and plots. */
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { readReport } from '../../../pkg/lab/report/report-file.ts';
import { ProcessWorkspace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const fixture = (name: string): string => join(REPO_ROOT, 'test/fixtures/verdicts', `${name}.yaml`);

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
