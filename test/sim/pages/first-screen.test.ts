import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { runFindings, runFooter } from '../../../pkg/cli/view/summary.ts';
import { configOf, loadConfig } from '../../../pkg/config/load.ts';
import { run } from '../../../pkg/lab/index.ts';
import { play } from '../../../pkg/lab/play/play.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const file = join(REPO_ROOT, 'config.yaml');
const FOLDER = 'runs/20260101-120000-first-run';
const TERMINAL = { colour: false, columns: 80 };

describe("a run's summary", () => {
  const inline = inlineProtocols();

  it('takes at most 16 rows of a terminal for config.yaml, and mentions only real crashes', async () => {
    const options = { ...TERMINAL, config: loadConfig({ file }) };
    for (let seed = 1; seed <= 30; seed++) {
      const result = await run(file, { engine: 'sim', seed });
      const text =
        runFindings(result, options) + runFooter(result, FOLDER, options, `${FOLDER}/report.html`);
      const rows = text
        .trim()
        .split('\n')
        .map(({ length }) => Math.max(1, Math.ceil(length / 80)));
      expect(
        rows.reduce((a, b) => a + b),
        text,
      ).to.be.at.most(16);
      expect(text).to.include('Elapsed').and.not.include("Didn't happen");
    }
  });

  it('lists every check in a pipe and with --details', async () => {
    const result = await run(file, { engine: 'sim', seed: 1 });
    for (const more of [{ columns: undefined }, { details: true }])
      for (const { name } of result.checks)
        expect(runFindings(result, { ...TERMINAL, ...more })).to.include(`  ${name} `);
  });

  it("always shows the user's checks, and bookkeeping checks that failed", async () => {
    const passing =
      'export default { start: (node) => node.decide(1), checks: { integrity: () => true } };';
    const throwing = 'export default { start: (node) => node.state.a.b };';
    expect(runFindings(await run(inline(passing)), TERMINAL))
      .to.include('✓  integrity')
      .and.not.include('no-errors');
    expect(runFindings(await run(inline(throwing)), TERMINAL)).to.include('✗  no-errors');
  });

  it('offers to reproduce only a simulated run', async () => {
    const result = await run(file, { engine: 'sim', seed: 1 });
    expect(runFooter(result, FOLDER, TERMINAL)).to.include('Reproduce');
    expect(runFooter({ ...result, engine: 'tcp' }, FOLDER, TERMINAL)).to.include('Run again');
  });
});

describe("a custom protocol's steps", () => {
  const inline = inlineProtocols();

  it('are shown in the order that they were handled, even if a message arrives before the start', async () => {
    const code = "export default { start: (node) => node.broadcast('hi'), message() {} };";
    const config = configOf(
      inline(code, { nodes: { count: 8 }, network: { delayMs: 0 }, protocol: { forMs: 10 } }),
      { folder: '.' },
    );
    const { kept } = (await play(config, { seed: 1 })).steps;
    const ofNodes = [1, 2, 3, 4, 5, 6, 7, 8].map((i) =>
      kept.filter(({ node }) => node === `n${i}`),
    );
    expect(ofNodes.map((steps) => [steps[0]?.event, steps.length])).to.deep.equal(
      ofNodes.map(() => ['start', 8]),
    );
    expect(ofNodes.some(([first, second]) => second!.atMs - first!.atMs < 1e-6)).to.equal(true);
  });
});
