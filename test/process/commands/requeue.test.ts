/** Tests rerunning a command with the same `--out` folder, as Slurm does when it requeues a job. */
import { readdirSync, writeFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe } from 'mocha';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import {
  ProcessWorkspace,
  running,
  until,
  type Command,
} from '../../support/processes/lab-process.ts';

describe('the folder of an interrupted run', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => void (bench = new ProcessWorkspace()));
  afterEach(() => bench.clear());

  function run(engine: string, delayMs: number): Command {
    const file = bench.experiment('x.yaml', {
      experiment: 'agreement',
      nodes: { inputs: [0, 0.5, 1] },
      agreement: { f: 1 },
      network: { delayMs: { min: delayMs, max: delayMs } },
    });
    return bench.lab('run', ['--config', file, '--engine', engine, '--out', 'out']);
  }

  async function expectRefusal(fact: string): Promise<void> {
    const command = run('sim', 0);
    expect((await command.end()).code).to.equal(2);
    expectMentions(command.stderr, 'ERR_RUN_FOLDER', fact);
  }

  for (const signal of ['SIGTERM', 'SIGINT', 'SIGKILL'] as const) {
    longIf(signal === 'SIGINT')(
      `stays locked until ${signal} stops the run, and can then be reused`,
      async () => {
        const out = bench.path('out');
        const first = run('tcp', 20_000);
        await first.said(/nodes joined/);
        await expectRefusal(`${first.pid}`);
        process.kill(first.pid, signal);
        await first.end();
        await until('the nodes have exited', () => running(first).length === 0);
        await bench.lab('murmuration', ['report', out, '--to', 'csv']).end();
        writeFileSync(join(out, 'slurm.out'), '');

        const trace = readFileSync(join(out, 'trace.jsonl'), 'utf8');

        const second = run('tcp', 20_000);
        await second.said(/nodes joined/);
        process.kill(second.pid, 'SIGTERM');
        await second.end();
        expectMentions(second.stderr, 'out/interrupted');
        expect(readFileSync(join(out, 'interrupted/trace.jsonl'), 'utf8')).to.equal(trace);
        expect(readdirSync(out)).to.have.members([
          '.murmuration.json',
          'config.yaml',
          'interrupted',
          'logs',
          'report.html',
          'result.json',
          'slurm.out',
          'trace.jsonl',
        ]);
      },
    );
  }
});
