/** Faults that are short, early, late or come together must give the simulator's verdict over TCP. */
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { drawPair, runPair } from '../../random/pairs.ts';
import { SMALL_KINDS } from '../../random/small-experiments.ts';
import { expectTold } from '../../support/facts.ts';
import { Bench, readResult, readTrace, running } from '../../support/processes/lab-process.ts';
import { freePorts } from '../../support/network/ports.ts';
import { TOP } from '../../support/repository.ts';

describe('a run over TCP', () => {
  let bench: Bench;
  beforeEach(() => void (bench = new Bench()));
  afterEach(() => bench.clear());

  async function run(name: string, ...sets: string[]) {
    const file = join(TOP, 'test/fixtures/engines', `${name}.yaml`);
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
    ['with a partition from before the first message', 'at-zero'],
    ['with a pause from before the first message', 'at-zero', 'faults.schedule[0].fault=pause'],
    ['with a crash of a node that waits for its restart', 'down-twice'],
    ['with a crash while a receiver is paused', 'late-death'],
    ['with a crash just before the end', 'crash-at-end'],
    ['with a restart just before the end', 'restart-at-end'],
    ['with megabytes for a node that is paused for long', 'pause-with-traffic'],
    ['with a pause of a booting node', 'pause-while-booting'],
    ['with a setup that is larger than a frame', 'frame-setup'],
    ['with a record that is larger than a frame', 'frame-state'],
  ] as const;
  for (const [title, name, ...sets] of cases) {
    it(`passes ${title}`, async () => {
      const { code, out, said } = await run(name, ...sets);
      expect(code, said).to.equal(0);
      const unplanned = readTrace(out).filter(
        ({ kind, planned }) => kind === 'gone' && planned !== true,
      );
      expect(unplanned).to.deep.equal([]);
    });
  }

  it('starts a node with a fixed port again that was killed while it booted', async () => {
    const nodes = (await freePorts(3)).map((port, i) => ({ id: `n${i + 1}`, port, input: i }));
    const { code, out, said } = await run('restart-fixed-port', `nodes=${JSON.stringify(nodes)}`);
    expect(code, said).to.equal(0);
    expect(readTrace(out).filter(({ kind }) => kind === 'decide')).to.have.length(3);
  });

  it('is unknown, and names the limit, when too much waits for a paused node', async () => {
    const { out } = await run(
      'pause-with-traffic',
      'network={frameBytesMax: 200000, queueBytesMax: 1000000}',
    );
    const { verdict, cause } = readResult(out);
    expect(verdict).to.equal('unknown');
    expectTold(cause, 'n1', 'n3', 'network.queueBytesMax');
  });

  it('is refused if the protocol takes longer than the run may', async () => {
    const { code, said } = await run('longer-than-run');
    expect(code).to.equal(65);
    expectTold(said, 'protocol.forMs', 'master.runMs');
  });

  for (const kind of SMALL_KINDS.filter((each) => each !== 'clocks')) {
    it(`agrees with the simulator on a random experiment: ${kind}`, async () => {
      expect((await runPair(drawPair(kind, 1), true)).faults).to.deep.equal([]);
    });
  }
});
