/** Calls `run` from `murmuration/lab` over TCP, in a separate program. */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { long } from '../../support/effort.ts';
import { ProcessWorkspace, HANG_TIMEOUT_MS, until } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';

/** Starts enough concurrent runs to trigger Node's listener leak warning if each one added a listener. */
const PROGRAM = `
import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { run } from '${pathToFileURL(join(REPO_ROOT, 'dist/lib/lab.js')).href}';

const listeners = () => process.eventNames().map((name) => [name, process.listenerCount(name)]);
const before = listeners();
const two = { experiment: 'agreement', nodes: { inputs: [0, 1] }, agreement: { f: 0 } };
const slow = { ...two, network: { delayMs: 60_000 }, master: { runMs: 600_000 } };
const aborted = run(slow, { signal: AbortSignal.timeout(2000) }).catch(({ name }) => name);
const results = await Promise.all(Array.from({ length: 11 }, () => run(two)));
const end = {
  verdicts: [...new Set(results.map(({ verdict }) => verdict))],
  aborted: await aborted,
  left: readdirSync(tmpdir()),
  listeners: JSON.stringify(listeners()) === JSON.stringify(before),
};
console.log(JSON.stringify(end));
`;

/** A program that the test interrupts with Ctrl-C in the middle of a run. */
const INTERRUPTED = `
import { run } from '${pathToFileURL(join(REPO_ROOT, 'dist/lib/lab.js')).href}';
const two = { experiment: 'agreement', nodes: { inputs: [0, 1] }, agreement: { f: 0 } };
const slow = { ...two, network: { delayMs: 60_000 }, master: { runMs: 600_000 } };
console.log('running');
await run(slow);
`;

describe('the run() API over TCP', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  long('prints nothing and leaks no files or listeners across many concurrent runs', async () => {
    const file = bench.path('program.mjs');
    writeFileSync(file, PROGRAM);
    const home = bench.path('home');
    const temporary = bench.path('temporary');
    for (const folder of [home, temporary]) mkdirSync(folder);
    const program = bench.start(process.execPath, [file], {
      cwd: home,
      env: { TMPDIR: temporary },
    });
    const ending = await program.end(3 * HANG_TIMEOUT_MS);
    expect(ending, program.transcript()).to.deep.equal({ code: 0, signal: null });
    expect(program.stderr).to.equal('');
    expect(JSON.parse(program.stdout)).to.deep.equal({
      verdicts: ['pass'],
      aborted: 'TimeoutError',
      left: [],
      listeners: true,
    });
    expect(readdirSync(home)).to.deep.equal([]);
  });

  it('removes its temporary files when the program is interrupted by Ctrl-C', async () => {
    const file = bench.path('program.mjs');
    writeFileSync(file, INTERRUPTED);
    const temporary = bench.path('temporary');
    mkdirSync(temporary);
    const program = bench.start(process.execPath, [file], {
      cwd: bench.folder,
      env: { TMPDIR: temporary },
    });
    await until('it has a folder for logs', () => readdirSync(temporary).length > 0);
    program.kill('SIGINT');
    expect(await program.end()).to.deep.equal({ code: null, signal: 'SIGINT' });
    expect(readdirSync(temporary)).to.deep.equal([]);
  });
});
