/** The master must not check one version of a program while the nodes run another. */
import { appendFileSync } from 'node:fs';
import { expect } from 'chai';
import { after, describe, it } from 'mocha';
import { pythonProject } from '../../support/experiments/python-project.ts';
import { expectMentions } from '../../support/facts.ts';
import { ProcessWorkspace, readResult } from '../../support/processes/lab-process.ts';
import { PROGRESS } from '../../support/texts.ts';

describe("a script that's edited after the master starts", () => {
  const bench = new ProcessWorkspace();
  after(() => bench.clear());

  it('stops the run', async () => {
    const file = bench.experiment('mine.yaml', pythonProject(bench.path(), {}));
    await bench.lab('run', [file, '--print-scripts', 'scripts']).end();
    const master = bench.start('/bin/sh', ['scripts/master.sh', '--out', 'out']);
    await master.said(PROGRESS.listening);
    appendFileSync(bench.path('mine.py'), 'EDITED = True\n');
    for (const id of ['n1', 'n2']) bench.start('/bin/sh', [`scripts/${id}.sh`]);
    expect(await master.end(), master.transcript()).to.include({ code: 2 });
    expectMentions(readResult(bench.path('out')).cause, 'mine.py', 'differs');
  });
});
