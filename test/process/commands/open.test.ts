/** `--open`, with a stand-in for the browser that records what it was asked to open. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { readReport } from '../../../pkg/lab/report/report-file.ts';
import { long } from '../../support/effort.ts';
import { freePort } from '../../support/network/ports.ts';
import {
  ProcessWorkspace,
  fiveNodes,
  until,
  type Command,
} from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const TWO_PHASE = join(REPO_ROOT, 'examples/model-checking/two-phase.yaml');
const OUT = ['--out', 'a folder'];

describe('--open', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
    mkdirSync(bench.path('bin'));
    for (const name of ['xdg-open', 'open']) {
      const script = `#!/bin/sh\nprintf '%s\\n' "$@" >> '${bench.path('opened.txt')}'\n`;
      writeFileSync(bench.path('bin', name), script, { mode: 0o755 });
    }
    bench.experiment('x.yaml', fiveNodes());
    bench.experiment('sweep.yaml', { ...fiveNodes(), sweep: { 'agreement.f': [1, 2] } });
  });
  afterEach(() => bench.clear());

  function start(...args: readonly string[]): Command {
    const PATH = [bench.path('bin'), process.env['PATH']].join(delimiter);
    return bench.lab('murmuration', args, { env: { PATH } });
  }

  async function help(...words: readonly string[]): Promise<string> {
    const command = start(...words, '--help');
    await command.end();
    return command.stdout;
  }

  function opened(): readonly string[] {
    const file = bench.path('opened.txt');
    return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : [];
  }

  async function expectReportOpened(command: Command): Promise<void> {
    const { code } = await command.end();
    const report = bench.path('a folder', 'report.html');
    expect(existsSync(report), command.transcript()).to.equal(true);
    await until('the browser is opened', () => opened().length > 0);
    expect(opened()).to.deep.equal([report]);
    expect(readReport(report).verdict).to.equal(['pass', 'fail', 'unknown'][code ?? -1]);
  }

  long('is an option of exactly the commands that this file tests', async () => {
    const withFlag: string[] = [];
    for (const name of (await help()).match(/(?<=^ {2})[a-z]+/gm) ?? [])
      if (/^ +--open /m.test(await help(name))) withFlag.push(name);
    expect(withFlag).to.have.members(['run', 'sim', 'explore', 'report', 'play', 'master']);
  });

  for (const [name, args] of Object.entries({
    'a run': ['run', 'x.yaml', '--engine', 'sim'],
    'a sweep': ['run', 'sweep.yaml', '--engine', 'sim'],
    sim: ['sim', 'x.yaml', '--runs', '3'],
    'a counterexample': ['explore', TWO_PHASE, '--set', 'protocol.settings.bug=impatient'],
  }))
    it(`opens the report of ${name}`, () =>
      expectReportOpened(start(...args, ...OUT, '--seed', '1', '--open')));

  it('opens the report of a stored run, and nothing without the flag', async () => {
    await start('run', 'x.yaml', '--engine', 'sim', '--seed', '1', ...OUT).end();
    expect(opened()).to.deep.equal([]);
    await expectReportOpened(start('report', 'a folder', '--open'));
  });

  it('opens the report of a master', async () => {
    const master = { ip: '127.0.0.1', port: await freePort() };
    bench.experiment('hand.yaml', {
      ...fiveNodes(),
      nodes: { count: 2 },
      agreement: { f: 0 },
      faults: {},
      master,
    });
    const command = start('master', 'hand.yaml', ...OUT, '--open');
    for (const id of ['n1', 'n2']) start('node', 'hand.yaml', '--id', id);
    await expectReportOpened(command);
  });

  for (const args of [['play'], ['run', 'x.yaml', '--ui']])
    it(`opens a file that redirects to the page of ${args.join(' ')}, and nothing else`, async () => {
      const command = start(...args, '--open');
      const [url = ''] = await command.said(/http:\/\/\S+/);
      await until('the browser is opened', () => opened().length > 0);
      expect(readFileSync(opened()[0] ?? '', 'utf8')).to.include(`url=${url}"`);
      expect((await fetch(url)).status).to.equal(200);
      command.kill('SIGINT');
      await command.end();
      expect(opened()).to.have.length(1);
    });
});
