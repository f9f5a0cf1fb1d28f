/** Brief, early, late, or overlapping faults must give the same verdict over TCP as in the simulator. */
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { drawPair, runPair } from '../../random/pairs.ts';
import { SMALL_KINDS } from '../../random/small-experiments.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import {
  ProcessWorkspace,
  readResult,
  readTrace,
  running,
} from '../../support/processes/lab-process.ts';
import { freePorts } from '../../support/network/ports.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const SIMILAR = ['short-pauses', 'down-twice', 'crash-at-end', 'pause-with-traffic', 'frame-setup'];

describe('a run over TCP', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => void (bench = new ProcessWorkspace()));
  afterEach(() => bench.clear());

  async function run(name: string, ...sets: string[]) {
    const file = join(REPO_ROOT, 'test/fixtures/engines', `${name}.yaml`);
    const out = bench.path('run');
    const command = bench.lab('run', [
      '--config',
      file,
      '--out',
      out,
      ...sets.flatMap((set) => ['--set', set]),
    ]);
    const { code } = await command.end();
    expect(running(command)).to.deep.equal([]);
    return { code, out, said: command.transcript() };
  }

  const cases = [
    ['with pauses of 1 ms', 'short-pauses'],
    ['when a partition starts before the first message', 'at-zero'],
    ['when a pause starts before the first message', 'at-zero', 'faults.schedule[0].fault=pause'],
    ["when a crash hits a node that's waiting to restart", 'down-twice'],
    ['when a node crashes while a receiver is paused', 'late-death'],
    ['when a node crashes just before the run ends', 'crash-at-end'],
    ['when a node restarts just before the run ends', 'restart-at-end'],
    ['when megabytes of messages are queued for a node during a long pause', 'pause-with-traffic'],
    ['when a node is paused during startup', 'pause-while-booting'],
    ['when the setup message is larger than a frame', 'frame-setup'],
    ['when a trace record is larger than a frame', 'frame-state'],
  ] as const;
  for (const [title, name, ...sets] of cases) {
    longIf(sets.length > 0 || SIMILAR.includes(name))(`passes ${title}`, async () => {
      const { code, out, said } = await run(name, ...sets);
      expect(code, said).to.equal(0);
      const unplanned = readTrace(out).filter(
        ({ kind, planned }) => kind === 'gone' && planned !== true,
      );
      expect(unplanned).to.deep.equal([]);
    });
  }

  it('restarts a node on its fixed port when the node is killed during startup', async () => {
    const nodes = (await freePorts(3)).map((port, i) => ({ id: `n${i + 1}`, port, input: i }));
    const { code, out, said } = await run('restart-fixed-port', `nodes=${JSON.stringify(nodes)}`);
    expect(code, said).to.equal(0);
    expect(readTrace(out).filter(({ kind }) => kind === 'decide')).to.have.length(3);
  });

  it('is inconclusive, and names the limit, when the queue for a paused node overflows', async () => {
    const { out } = await run(
      'pause-with-traffic',
      'network={frameBytesMax: 200000, queueBytesMax: 1000000}',
    );
    const { verdict, cause } = readResult(out);
    expect(verdict).to.equal('unknown');
    expectMentions(cause, 'n1', 'n3', 'network.queueBytesMax');
  });

  it('is rejected when protocol.forMs exceeds master.runMs', async () => {
    const { code, said } = await run('longer-than-run');
    expect(code).to.equal(65);
    expectMentions(said, 'protocol.forMs', 'master.runMs');
  });

  for (const kind of SMALL_KINDS.filter((each) => each !== 'clocks')) {
    longIf(kind !== 'protocol')(
      `matches the simulator on a random ${kind} experiment`,
      async () => {
        expect((await runPair(drawPair(kind, 1), true)).faults).to.deep.equal([]);
      },
    );
  }
});
