/**
 * Verdicts of runs that are interrupted, suspended, or delayed by a slow node. Signals go to every process of the run,
 * as they do when you press Ctrl-C or Ctrl-Z in a terminal.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { long, longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { readResult, until } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { PROGRESS } from '../../support/texts.ts';

describe('a run over TCP', () => {
  const folder = temporaryFolders();

  /** Runs an experiment in its own process group, and calls `act` on that group once the experiment has started. */
  async function resultOf(args: readonly string[], act: (group: number) => unknown) {
    const out = join(folder(), 'out');
    const child = spawn(process.execPath, ['cmd/run.js', '--out', out, '--config', ...args], {
      cwd: REPO_ROOT,
      detached: true,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const closed = once(child, 'close');
    let printed = '';
    child.stdout.on('data', (chunk) => (printed += chunk));
    await until('the experiment to start', () => PROGRESS.running.test(printed));
    await act(-child.pid!);
    await closed;
    return readResult(out);
  }

  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    longIf(signal === 'SIGTERM')(
      `is inconclusive instead of failing when ${signal} stops both the run and its external programs`,
      async () => {
        const args = ['examples/protocol/maximum.yaml', '--set', 'protocol.forMs=20000'];
        const { verdict, cause } = await resultOf(args, (group) => process.kill(group, signal));
        expect(verdict).to.equal('unknown');
        expectMentions(cause, signal);
      },
    );
  }

  it("is inconclusive instead of failing when it's suspended past its planned end", async () => {
    const args = ['examples/protocol/raft-election.yaml', '--set', 'faults={}', '--seed', '1'];
    const { verdict, summary = '' } = await resultOf(args, async (group) => {
      process.kill(group, 'SIGSTOP');
      const stoppedAt = performance.now();
      await until('the planned time to pass', () => performance.now() > stoppedAt + 3000);
      process.kill(group, 'SIGCONT');
    });
    expect(verdict).to.equal('unknown');
    expectMentions(summary, 'suspended');
  });

  long(
    'fails, as the simulator does, when one node ignores a request while another node is slow',
    async () => {
      const base = folder();
      const [program, file] = [join(base, 'slow.mjs'), join(base, 'slow.yaml')];
      writeFileSync(
        program,
        `import { createInterface } from 'node:readline';
      for await (const line of createInterface({ input: process.stdin })) {
        const { name, id } = JSON.parse(line).event;
        if (name === 'slow') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2800);
        console.log(JSON.stringify({ effects: name === 'slow' ? [{ answer: id, value: 1 }] : [] }));
      }`,
      );
      const requests = [
        { atMs: 100, node: 'n1', name: 'slow' },
        { atMs: 200, node: 'n2', name: 'ignored' },
      ];
      const protocol = {
        program: [process.execPath, program],
        answerMs: 3000,
        resimulate: true,
        twice: false,
        requests,
      };
      writeFileSync(
        file,
        JSON.stringify({ experiment: 'protocol', protocol, nodes: { count: 2 } }),
      );
      const { verdict, checks } = await resultOf([file], () => undefined);
      expect(verdict).to.equal('fail');
      expectMentions(checks.find(({ name }) => name === 'termination')!.detail, 'n2', 'respond');
    },
  );
});
