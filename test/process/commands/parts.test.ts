/** End-to-end tests for sharded sweeps and `sim` searches. Merged shards must match the unsharded result. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import { quickOrLong } from '../../support/effort.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { call, type InProcessOutput } from '../../support/processes/tcp-run-command.ts';
import { VERDICT_LINES } from '../../support/texts.ts';

/** A sweep in which some runs fail, because one or two rounds aren't always enough to reach agreement. */
const SWEEP = `
experiment: agreement
engine: sim
nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { f: 1, epsilon: 0.1 }
network: { delayMs: { min: 1, max: 5 } }
sweep: { repeat: 5, agreement.maxRounds: [1, 2, 30] }
`;

const SPLIT = join(REPO_ROOT, 'examples/controls/async-crash-split.yaml');
/** Arguments for a `sim` command that finds a failure after several seeds. */
const SEARCH = ['--config', SPLIT, '--check', 'epsilon-agreement', '--seed', '2', '--runs', '60'];

/** One worker is enough for a few runs, and it starts faster than several. */
const ALONE = ['--jobs', '1'];

describe('sharding', () => {
  let folder = '';
  before(() => {
    folder = mkdtempSync(join(tmpdir(), 'murmuration-parts-'));
    writeFileSync(join(folder, 'sweep.yaml'), SWEEP);
  });
  after(() => rmSync(folder, { recursive: true }));

  const text = (...path: readonly string[]): string => readFileSync(join(folder, ...path), 'utf8');
  const here = (name: 'run' | 'sim', args: readonly string[]): Promise<InProcessOutput> =>
    call(name, args, { cwd: folder });
  const run = (...args: readonly string[]): Promise<InProcessOutput> =>
    here('run', ['--config', 'sweep.yaml', '--seed', '7', ...args]);

  /** Reads `search.json`, leaving out the elapsed time and the folder name. */
  const found = (out: string): unknown => {
    const report = JSON.parse(text(out, 'search.json').replaceAll(`${out}/`, '')) as object;
    return { ...report, seconds: undefined };
  };

  /** Runs every shard and returns the output folders. */
  async function inParts(
    name: 'run' | 'sim',
    args: readonly string[],
    of: number,
  ): Promise<readonly string[]> {
    const parts = Array.from({ length: of }, (_, index) => `${name}-${index + 1}-of-${of}`);
    for (const [index, out] of parts.entries()) {
      const shard = ['--shard', `${index + 1}/${of}`, '--out', out];
      const { code, stderr } = await here(name, [...args, ...ALONE, ...shard]);
      expect(code, stderr).to.be.oneOf([0, 1]);
    }
    return parts;
  }

  it('resumes a killed sim shard from its checkpoint, unless the options have changed', async () => {
    const args = ['--config', join(REPO_ROOT, 'config.yaml'), '--seed', '1', ...ALONE];
    const part = (runs: number, out: string) =>
      here('sim', [...args, '--runs', `${runs}`, '--shard', '1/2', '--out', out]);
    await part(120, 'unbroken');
    // Imitate a shard that was killed after 20 of its 60 seeds, leaving a checkpoint but no search.json.
    await part(40, 'killed');
    const checkpoint = JSON.parse(text('killed', 'checkpoint.json'));
    writeFileSync(
      join(folder, 'killed/checkpoint.json'),
      JSON.stringify({ ...checkpoint, runs: 60, seconds: 500 }),
    );
    rmSync(join(folder, 'killed/search.json'));
    writeFileSync(
      join(folder, 'killed/murmuration.lock'),
      `${process.ppid} ${crypto.randomUUID()} ${hostname()} 0\n`,
    );
    expectMentions((await part(120, 'killed')).stderr, process.ppid);
    rmSync(join(folder, 'killed/murmuration.lock'));
    expectMentions((await part(120, 'killed')).stdout.split('\n')[0]!, 60, 20);
    expect(found('killed')).to.deep.equal(found('unbroken'));
    expect(JSON.parse(text('killed', 'search.json')).seconds).to.be.above(500);
    await part(80, 'killed');
    expect(JSON.parse(text('killed', 'search.json')).seconds).to.be.below(500);
  });

  it('merges sweep shards into the same files that an unsharded sweep produces', async () => {
    const whole = await run('--out', 'whole');
    expect(whole.code, whole.stderr).to.equal(1);
    for (const of of quickOrLong([2], [2, 4])) {
      const parts = await inParts('run', ['--config', 'sweep.yaml', '--seed', '7'], of);
      const merged = await run('--merge', ...parts, '--out', `all-${of}`);
      expect(merged.code, merged.stderr).to.equal(1);
      for (const file of ['sweep.json', 'sweep.csv', 'report.html']) {
        expect(text(`all-${of}`, file) === text('whole', file), `${file} of ${of}`).to.equal(true);
      }
    }
  });

  it('resumes an interrupted sweep shard, and merges only complete, matching shards', async () => {
    const sets = ['--set', 'agreement.epsilon=1'];
    const part = (of: string): readonly string[] => [
      ...sets,
      ...ALONE,
      '--shard',
      `${of}/2`,
      '--out',
      `i${of}`,
    ];
    const all = ['--config', 'sweep.yaml', '--seed', '7'];
    const first = await call('run', [...all, ...part('1')], {
      cwd: folder,
      // Simulate closing the terminal as soon as the heading is printed.
      heard: once(() => process.emit('SIGHUP', 'SIGHUP')),
    });
    expect(first.code, first.stderr).to.equal(2);
    expectMentions(first.stdout, 'node', 'sweep.yaml', '--shard 1/2');
    for (const shard of ['1', '2']) {
      const { code, stdout, stderr } = await run(...part(shard));
      expect(code, stderr).to.equal(0);
      expect(stdout).to.match(VERDICT_LINES.pass);
      expectMentions(stdout, `${shard}/2`);
    }
    // Simulate an interruption after three of the shard's eight runs.
    const lines = text('i1', 'runs.jsonl').trimEnd().split('\n');
    expect(lines).to.have.length(1 + 8);
    const known = `${lines.slice(0, 1 + 3).join('\n')}\n`;
    writeFileSync(join(folder, 'i1', 'runs.jsonl'), known);
    const early = await run(...sets, '--merge', 'i1', 'i2', '--out', 'i');
    expect([early.code, early.stdout]).to.deep.equal([2, '']);
    expectMentions(early.stderr, 'ERR_PARTS', 'i1', '1/2', 8 - 3);
    const other = await run(...sets, '--shard', '2/2', '--out', 'i1');
    expect(other.code).to.equal(65);
    expectMentions(other.stderr, '1/2', '2/2');
    const again = await run(...part('1'));
    expect(again.code, again.stderr).to.equal(0);
    expect(text('i1', 'runs.jsonl').startsWith(known)).to.equal(true);
    const foreign = await run('--merge', 'i1', 'i2', 'nothing', '--out', 'i');
    expect(foreign.code).to.equal(2);
    expectMentions(foreign.stderr, 'ERR_PARTS', 'i1', 'i2', 'nothing');
    const merged = await run(...sets, '--merge', 'i1', 'i2', '--out', 'i');
    expect(merged.code, merged.stderr).to.equal(0);
    expect(merged.stdout).to.match(VERDICT_LINES.pass);
  });

  it('merges "sim" shards into the same shrunk test case that an unsharded "sim" command finds', async () => {
    const whole = await here('sim', [...SEARCH, '--out', 'searched']);
    expect(whole.code, whole.stderr).to.equal(1);
    for (const of of quickOrLong([2], [2, 3])) {
      const parts = await inParts('sim', SEARCH, of);
      const merged = await here('sim', [...SEARCH, '--merge', ...parts, '--out', `found-${of}`]);
      expect(merged.code, merged.stderr).to.equal(1);
      expect(found(`found-${of}`)).to.deep.equal(found('searched'));
      expect(text(`found-${of}`, 'shrunk.yaml').replaceAll(`found-${of}/`, 'searched/')).to.equal(
        text('searched', 'shrunk.yaml'),
      );
    }
    const few = await here('sim', [...SEARCH, '--merge', 'sim-1-of-2', '--out', 'no']);
    expect(few.code).to.equal(2);
    expectMentions(few.stderr, 'ERR_PARTS', 2);
    const other = await here('sim', [...SEARCH, '--fast', '--merge', 'sim-1-of-2', '--out', 'no']);
    expect(other.code).to.equal(2);
    expectMentions(other.stderr, 'ERR_PARTS', 'sim-1-of-2');
  });

  it('rejects invalid or conflicting --shard and --jobs options', async () => {
    const seeded = ['--config', 'sweep.yaml', '--seed', '7'];
    const refused: readonly (readonly [args: readonly string[], ...tells: Mention[]])[] = [
      [['--config', 'sweep.yaml', '--shard', '1/2'], '--seed'],
      [[...seeded, '--shard', '0/2'], '--shard 0/2'],
      [[...seeded, '--shard', '1/16'], '--shard 1/16', 15],
      [[...seeded, '--shard', '1/2', '--merge', 'a'], '--shard 1/2', '--merge'],
      [[...seeded, '--shard', '1/2', '--open'], '--shard 1/2', '--open'],
      [[...seeded, '--jobs', '0'], '--jobs', 1],
      [['--config', join(REPO_ROOT, 'config.yaml'), '--jobs', '2'], '--jobs', 'sweep'],
    ];
    for (const [args, ...tells] of refused) {
      const { code, stderr } = await here('run', [...args, '--out', 'no']);
      expect(code, stderr).to.equal(64);
      expectMentions(stderr, ...tells);
    }
  });
});

/** Wraps `act` so that it runs only on the first call. */
function once(act: () => void): () => void {
  let isDone = false;
  return () => {
    if (isDone) return;
    isDone = true;
    act();
  };
}
