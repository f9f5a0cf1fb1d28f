import { expect } from 'chai';
import { describe, it } from 'mocha';
import { main } from '../../../pkg/cli/maelstrom.ts';
import { GLOMERS_CHALLENGES } from '../../../pkg/cli/maelstrom/challenges.ts';
import { parseOptions, TEST_OPTIONS, splitArguments } from '../../../pkg/cli/maelstrom/options.ts';
import { testSettingsOf } from '../../../pkg/cli/maelstrom/settings.ts';
import { captured } from '../../support/processes/capture.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { didYouMean } from '../../support/texts.ts';

const spec = { spec: TEST_OPTIONS, usage: '' };

/** Parses a command line into test settings. */
async function settings(line: string) {
  return testSettingsOf(await parseOptions(line.split(' '), 'test', spec)).settings;
}

describe('the option parser for "maelstrom test"', () => {
  it('has the same defaults as the original Maelstrom', async () => {
    const { seed, ...rest } = await settings('-w echo');
    expect(seed).to.be.within(1, 1_000_000);
    expect(rest).to.deep.equal({
      workload: 'echo',
      nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
      concurrency: 5,
      timeLimitMs: 60_000,
      rate: 5,
      latency: { mean: 0, distribution: 'constant' },
      nemesis: [],
      nemesisIntervalMs: 10_000,
      recoveryMs: 10_000,
      topology: 'grid',
      availability: undefined,
      consistencyModels: ['strict-serializable'],
      keyCount: 10,
      maxTxnLength: 4,
      maxWritesPerKey: 16,
    });
    expect(await settings('--seed 3')).to.include({ workload: 'lin-kv', concurrency: 10, seed: 3 });
  });

  it('accepts comma-separated lists, repeated -n flags, and a concurrency such as 2n', async () => {
    const typed = await settings(
      '--workload broadcast --node-count 3 --nodes a,b --concurrency 2n --availability 0.5 ' +
        '--nemesis partition,kill --latency-dist exponential --consistency-models serializable,PL-2',
    );
    expect(typed).to.deep.include({
      nodes: ['n0', 'n1', 'n2'],
      concurrency: 6,
      availability: 0.5,
      nemesis: ['partition', 'kill'],
      consistencyModels: ['serializable', 'PL-2'],
    });
    expect(await settings('-w echo -n x -n y')).to.deep.include({ nodes: ['x', 'y'] });
    expect(await settings('-w echo --nodes p,q,r')).to.deep.include({ nodes: ['p', 'q', 'r'] });
  });

  it('uses the last value of a repeated option, but accumulates node names', async () => {
    const typed = await settings(
      '-w echo --rate 5 --rate=7 -w broadcast --log-stderr --log-stderr',
    );
    expect(typed).to.include({ workload: 'broadcast', rate: 7 });
    expect(await settings('-w echo --nodes a,b -n d -n e')).to.deep.include({
      nodes: ['a', 'b', 'd', 'e'],
    });
  });

  it("accepts the original Maelstrom's flags, such as --no-ssh and --leave-db-running", async () => {
    const typed = await settings(
      '-w kafka --key-count 100 --leave-db-running --logging-json --no-ssh --username root',
    );
    expect(typed.keyCount).to.equal(100);
  });

  it('passes everything after -- to the program under test', () => {
    const split = splitArguments(['-w', 'echo', '--', '--bin', '--', 'x']);
    expect(split).to.deep.equal({ own: ['-w', 'echo'], args: ['--bin', '--', 'x'] });
  });

  const refused: readonly (readonly [line: string, ...told: Mention[]])[] = [
    ['-w ecko', 'ecko', didYouMean('echo'), 'unique-ids'],
    ['-w echo --lateny 5', '--lateny', didYouMean('--latency')],
    ['-w echo --concurrency 3x', '--concurrency', 'got 3x', '2n'],
    ['-w lin-kv --concurrency 3', 'lin-kv', 10, 'got 3', '--concurrency 2n'],
    ['-w echo --nemesis partitoin', '--nemesis', 'partitoin', didYouMean('partition')],
    // Reject a zero time limit and unknown consistency models. Otherwise, the run would pass vacuously, because it
    // would send no requests or never check the model.
    ['-w echo --time-limit 0', '--time-limit', 'got 0', 0.1, 1_000_000],
    [
      '-w echo --consistency-models read-comitted',
      '--consistency-models',
      'read-comitted',
      didYouMean('read-committed'),
    ],
    ['-w echo --consistency-models ,', '--consistency-models', 'serializable'],
    ['-w echo --availability most', '--availability', 'got most', 'total', 0, 1],
    ['-w echo --node-cuont 5', '--node-cuont', didYouMean('--node-count')],
    ['-w echo --rate fast', '--rate', 'fast'],
    ['-w echo --node-count=abc', '--node-count', 'abc'],
    ['-w echo --node-count 0', '--node-count', 'got 0', 1, 1000],
    ['-w echo --seed 1.5', '--seed', 'got 1.5'],
    ['-w echo -n x -n x', 'x'],
    ['-w echo --nodes n1,client', 'client', 'c'],
    ['-w echo --nodes n1,lin-kv', 'lin-kv'],
    ['-w echo --nodes-file /no/such/file', '--nodes-file /no/such/file', 'ENOENT'],
  ];
  for (const [line, ...told] of refused) {
    it(`rejects "${line}"`, async () => {
      const error: unknown = await settings(line).then(
        () => undefined,
        (thrown: unknown) => thrown,
      );
      expect(error).to.be.instanceOf(Error);
      expectMentions((error as Error).message, ...told);
    });
  }
});

describe('maelstrom', () => {
  const known = GLOMERS_CHALLENGES.map(({ id }) => id);
  const refused: readonly (readonly [args: readonly string[], code: number, ...told: Mention[]])[] =
    [
      [['test', '-w', 'echo'], 64, '--bin'],
      [['test', '-w', 'echo', '--bin', '/no/such/bin'], 2, 'ERR_BIN', '/no/such/bin'],
      [['tset'], 64, 'tset', didYouMean('test')],
      [['challenge'], 64, ...known],
      [['toString'], 64, 'toString'],
      [['doc', 'kafka'], 64, 'kafka'],
      // Reject the extra argument, because the user may have meant it as a second challenge. Extra arguments are
      // accepted only for a program given with --bin.
      [['challenge', '1', '2'], 64, 2],
      [['challenge', '--bin', '/no/such/bin', '1', 'word'], 2, 'ERR_BIN', '/no/such/bin'],
      [['challenge', '9z'], 64, '9z', ...known],
      [['challenge', '9'], 64, '9', ...known],
      [['challenge', '3D'], 64, '3D', didYouMean('3d')],
    ];
  for (const [args, want, ...told] of refused) {
    it(`explains what's wrong with "${args.join(' ')}"`, async () => {
      const { code, err } = await captured(() => main(args));
      expectMentions(err, ...told);
      expect(code).to.equal(want);
    });
  }

  it('prints the protocol and workload reference for the "doc" command', async () => {
    const { code, out } = await captured(() => main(['doc']));
    expect(code).to.equal(0);
    expect(out).to.match(/^\| 22 \| precondition-failed \| \S/m);
    expect(out).to.contain('## txn-rw-register').and.to.contain('## kafka');
    expect(out).to.contain('  - Response: `{"type": "read_ok", "messages": [any, ...]}`');
  });

  it('exits with 0 for --help, and with 64 when no command is given', async () => {
    expect(await captured(() => main(['--help']))).to.deep.include({ code: 0, err: '' });
    expect((await captured(() => main([]))).code).to.equal(64);
  });
});

describe('the Gossip Glomers challenges', () => {
  it('are all defined, with valid command lines', async () => {
    const ids = GLOMERS_CHALLENGES.map(({ id }) => id);
    expect(ids.join(' ')).to.equal('1 2 3a 3b 3c 3d 3e 4 5a 5b 5c 6a 6b 6c');
    for (const { runs } of GLOMERS_CHALLENGES) for (const line of runs) await settings(line);
  });

  it('enforce the message and latency limits of challenge 3d', () => {
    const criteria = GLOMERS_CHALLENGES.find(({ id }) => id === '3d')?.criteria ?? [];
    const judged = (perOperation: number, median: number, max: number) => {
      const results = {
        'valid?': true,
        net: { servers: { 'msgs-per-op': perOperation } },
        workload: { 'lost-count': 0, 'stable-latencies': { 0.5: median, 1: max } },
      } as const;
      return criteria.map(({ measure, holds }) => holds?.(measure(results)));
    };
    expect(judged(29.9, 399, 599)).to.deep.equal([true, true, true, true, true]);
    expect(judged(30, 400, 600)).to.deep.equal([true, true, false, false, false]);
    expect(criteria[2]?.holds?.(criteria[2].measure({ 'valid?': 'unknown' }))).to.equal(false);
  });
});
