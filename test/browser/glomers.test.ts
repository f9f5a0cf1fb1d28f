/** Tests in a real browser that a Gossip Glomers challenge's page says what its exit code and its JSON say. */
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { after, afterEach, before, beforeEach, describe, it } from 'mocha';
import type { Browser, Page } from 'playwright-core';
import type { CriterionRow } from '../../pkg/cli/maelstrom/challenge-outcome.ts';
import { long } from '../support/effort.ts';
import { expectMentions } from '../support/facts.ts';
import { accessibilityFlaws, openPage, startBrowser } from '../support/pages/browser.ts';
import { ProcessWorkspace, type Command } from '../support/processes/lab-process.ts';

/** A correct solution to challenge 3, except that it waits 8 s to pass a value on. Challenge 3b allows 5 s. */
const SLOW_BROADCAST = `
  const values = [];
  let ids = [];
  const send = (src, dest, body) => console.log(JSON.stringify({ src, dest, body }));
  require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
    const { src, dest, body: { type, msg_id, message, node_ids } } = JSON.parse(line);
    ids = node_ids ?? ids;
    if (message !== undefined) values.push(message);
    if (type === 'broadcast')
      for (const id of ids.filter((other) => other !== dest))
        setTimeout(() => send(dest, id, { type: 'tell', message }), 8000);
    if (type !== 'tell')
      send(dest, src, { type: type + '_ok', in_reply_to: msg_id, ...(type === 'read' && { messages: values }) });
  });`;

const VERDICTS = ['pass', 'fail', 'unknown'];

describe("a Gossip Glomers challenge's page", () => {
  let browser: Browser;
  let bench: ProcessWorkspace;
  before(async function () {
    browser = await startBrowser(this);
  });
  after(() => browser?.close());
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  function challenge(id: string, program?: string): Command {
    const bin = bench.path('node.cjs');
    writeFileSync(bin, `#!/usr/bin/env node\n${program}`, { mode: 0o755 });
    const options = program === undefined ? [] : ['--bin', bin];
    return bench.lab('maelstrom', [
      'challenge',
      id,
      '--seed',
      '1',
      '--json',
      '--out',
      'out',
      ...options,
    ]);
  }

  /** Opens the page that `report` names for the folder, and compares it with the exit code and the JSON. */
  async function expectSameOutcome(run: Command, code: number, title: string): Promise<Page> {
    expect((await run.end()).code, run.transcript()).to.equal(code);
    const report = bench.lab('murmuration', ['report', 'out']);
    await report.end();
    const { page, complaints } = await openPage(
      browser,
      pathToFileURL(bench.path(report.stdout.trim())).href,
    );
    expectMentions(await page.locator(`.verdict.${VERDICTS[code]}`).innerText(), title);
    for (const { criterion, wanted, measured, holds } of JSON.parse(run.stdout) as CriterionRow[]) {
      const check = page.locator('.check', {
        hasText: new RegExp(`^.${RegExp.escape(criterion)}`),
      });
      expect(await check.textContent()).to.include(
        `Measured: ${JSON.stringify(measured)}. Target: ${wanted}.`,
      );
      expect(await check.locator('.sign').getAttribute('class')).to.equal(
        `sign ${holds === true ? 'pass' : VERDICTS[code]}`,
      );
    }
    expect(complaints).to.deep.equal([]);
    return page;
  }

  it('passes with the built-in solution, and counts the requests as results.json does', async () => {
    const page = await expectSameOutcome(challenge('1'), 0, 'Challenge 1 (Echo) passed');
    const { stats } = JSON.parse(readFileSync(bench.path('out', 'results.json'), 'utf8'));
    expectMentions(await page.locator('h1').innerText(), `All ${stats.count} client requests`);
  });

  long('fails if the run is valid but misses a target', async () => {
    const run = challenge('3b', SLOW_BROADCAST);
    const page = await expectSameOutcome(run, 1, 'Challenge 3b (Multi-node broadcast) failed');
    expect(await page.locator('h1').innerText()).to.equal(
      'The run missed 1 target: maximum latency (ms)',
    );
    expect(await accessibilityFlaws(page)).to.deep.equal([]);
  });

  it('fails with the reason if the program crashes', async () => {
    const run = challenge('1', 'throw new Error("out of ideas")');
    const page = await expectSameOutcome(run, 1, 'Challenge 1 (Echo) failed');
    expectMentions(await page.locator('main').innerText(), 'out of ideas');
  });

  it('is inconclusive if the run is interrupted', async () => {
    const run = challenge('1', 'process.kill(process.ppid, "SIGINT"); process.stdin.resume();');
    await expectSameOutcome(run, 2, 'was inconclusive');
  });

  it('is written to a subfolder of --out for each of several runs', async () => {
    await challenge('6b', 'process.exit(1)').end();
    expect(readdirSync(bench.path('out')).toSorted()).to.deep.equal(['6b-1', '6b-2']);
    const { page } = await openPage(
      browser,
      pathToFileURL(bench.path('out', '6b-2', 'report.html')).href,
    );
    expectMentions(await page.locator('.verdict.fail').innerText(), 'Challenge 6b, run 2');
  });
});
