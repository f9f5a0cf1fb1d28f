/** End-to-end tests for `report.html`: printing its path, opening it, and finishing a run when it can't be written. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { after, afterEach, before, describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { ProcessWorkspace, fiveNodes } from '../../support/processes/lab-process.ts';
import { call, type InProcessOutput } from '../../support/processes/tcp-run-command.ts';
import { VERDICT_LINES } from '../../support/texts.ts';

describe('HTML report generation', () => {
  let bench: ProcessWorkspace;
  let file: string;
  const path = process.env['PATH'];
  before(() => {
    bench = new ProcessWorkspace();
    file = bench.experiment('five.yaml', fiveNodes());
  });
  afterEach(() => {
    process.env['PATH'] = path;
  });
  after(() => bench.clear());

  async function run(out: string, ...more: readonly string[]): Promise<InProcessOutput> {
    const args = ['--config', file, '--engine', 'sim', '--out', out, ...more];
    const said = await call('run', args, { cwd: bench.folder });
    expect(said.code, said.stderr).to.equal(0);
    return said;
  }

  it("prints the path of report.html, and uses the run's summary as the page title", async () => {
    const { stdout } = await run('named');
    expectMentions(/^ +Report:.*/m.exec(stdout)?.[0] ?? '', 'named/report.html');
    const { summary }: { summary: string } = JSON.parse(
      readFileSync(bench.path('named', 'result.json'), 'utf8'),
    );
    const page = readFileSync(bench.path('named', 'report.html'), 'utf8');
    expect(page).to.include(`<title>${summary}</title>`);
  });

  it('fails with ERR_NO_RUN when result.json is missing a required field', async () => {
    await run('changed');
    const result = bench.path('changed', 'result.json');
    const { checks: _, ...rest } = JSON.parse(readFileSync(result, 'utf8'));
    writeFileSync(result, JSON.stringify(rest));
    const { code, stderr } = await call('report', ['changed'], { cwd: bench.folder });
    expect(code).to.equal(2);
    expectMentions(stderr, 'ERR_NO_RUN', 'changed');
  });

  it("prints the report's path when --open can't find a browser", async () => {
    process.env['PATH'] = bench.path('nothing');
    const { stderr } = await run('alone', '--open', '--quiet');
    expect(stderr.trimEnd().split('\n')).to.have.length(1);
    expectMentions(stderr, bench.path('alone', 'report.html'));
  });

  it("prints a one-line warning, without changing the verdict, when report.html can't be written", async () => {
    mkdirSync(bench.path('full', 'report.html', 'in the way'), { recursive: true });
    const { stdout, stderr } = await run('full', '--quiet');
    expect(stdout).to.match(VERDICT_LINES.pass);
    expect(stderr.trimEnd().split('\n')).to.have.length(1);
    expectMentions(stderr, 'report.html');
  });
});
