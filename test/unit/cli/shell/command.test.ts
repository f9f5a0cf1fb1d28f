import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { EXIT } from '../../../../pkg/cli/shell/exit-codes.ts';
import { withExitCode, listenForInterrupt, UsageError } from '../../../../pkg/cli/shell/command.ts';
import { main as master } from '../../../../pkg/cli/master.ts';
import { main as node } from '../../../../pkg/cli/node.ts';
import { main as run } from '../../../../pkg/cli/run.ts';
import { main as sim } from '../../../../pkg/cli/sim.ts';
import { ConfigError, InvariantError, LabError } from '../../../../pkg/core/errors.ts';
import { run as runInLab } from '../../../../pkg/lab/index.ts';
import { captured, type Captured } from '../../../support/processes/capture.ts';
import { SMALL } from '../../../support/experiments/config.ts';
import { expectMentions, type Mention } from '../../../support/facts.ts';
import { REPO_ROOT } from '../../../support/repository.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const X = ['--config', 'x.yaml'];

/** The exit code and output of a command whose body throws this error. */
const failure = (error: unknown): Promise<Captured> =>
  captured(() =>
    withExitCode('node cmd/x.js', async () => {
      throw error;
    }),
  );

describe('withExitCode', () => {
  it("returns the command's own exit code when it doesn't throw", async () => {
    const ended = await captured(() => withExitCode('x', () => Promise.resolve(EXIT.fail)));
    expect(ended).to.deep.equal({ code: 1, out: '', err: '' });
  });

  const issues = [{ path: 'agreement.f', line: 6, value: '9', message: 'too many' }];
  const taken = new LabError('ERR_PORT_TAKEN', 'port 7000 is taken');
  const cases: readonly [error: Error, code: number, ...facts: Mention[]][] = [
    [new UsageError('no such thing'), 64, 'no such thing', 'node cmd/x.js --help'],
    [new ConfigError('x.yaml', issues), 65, 'x.yaml:6', 'agreement.f', 9, 'too many'],
    [taken, 2, 'ERR_PORT_TAKEN', 'port 7000 is taken'],
  ];
  for (const [error, code, ...facts] of cases) {
    it(`prints the error message and exits with ${code} when a command throws ${error.name}`, async () => {
      const { err, ...ended } = await failure(error);
      expect(ended).to.deep.equal({ code, out: '' });
      expectMentions(err, ...facts);
    });
  }

  for (const error of [new InvariantError('impossible'), new TypeError('oops'), 'a text']) {
    it(`reports an internal error and exits with 70 when a command throws "${String(error)}"`, async () => {
      const { code, err } = await failure(error);
      expect(code).to.equal(70);
      expect(err).to.include(error instanceof Error ? error.message : error);
    });
  }
});

describe('EXIT', () => {
  it('defines the exit codes that scripts rely on', () => {
    const want = { pass: 0, fail: 1, unknown: 2, usage: 64, config: 65, internal: 70 };
    expect(EXIT).to.deep.equal(want);
  });
});

describe('listenForInterrupt', () => {
  it("aborts with the signal's name as the reason, and removes its listener when disposed", () => {
    const before = process.listenerCount('SIGHUP');
    const { signal, dispose } = listenForInterrupt();
    expect(signal.aborted).to.equal(false);
    process.emit('SIGHUP', 'SIGHUP');
    expectMentions(String(signal.reason), 'SIGHUP');
    dispose();
    expect(process.listenerCount('SIGHUP')).to.equal(before);
  });
});

describe('CLI commands', () => {
  const folder = temporaryFolders();
  const home = process.cwd();
  beforeEach(() => {
    process.chdir(folder());
    writeFileSync('x.yaml', SMALL);
  });
  afterEach(() => process.chdir(home));

  for (const [name, main] of Object.entries({ run, master, node })) {
    it(`print usage and exit with 0 for ${name} --help`, async () => {
      for (const option of ['--help', '-h']) {
        const { code, out, err } = await captured(() => main([option]));
        expect(code).to.equal(0);
        expect(out).to.match(new RegExp(`cmd/${name}\\.js'? FILE`));
        expectMentions(out, '--config', '--seed');
        expect(err).to.equal('');
      }
    });
  }

  it('print the package version for --version', async () => {
    const { version } = JSON.parse(readFileSync(join(REPO_ROOT, 'package.json'), 'utf8'));
    for (const main of [run, master, node]) {
      const ended = await captured(() => main(['--version']));
      expect(ended).to.deep.equal({ code: 0, out: `${version}\n`, err: '' });
    }
  });

  const PORT = ['--set', 'master.port=7000'];
  type Main = (argv: readonly string[]) => Promise<number>;
  const refused: readonly [
    main: Main,
    argv: readonly string[],
    code: number,
    ...facts: Mention[],
  ][] = [
    [run, [], 64, 'cmd/run.js', 'config.yaml'],
    [run, ['--config'], 64, 'config'],
    [run, [...X, '--nope'], 64, 'nope'],
    [run, [...X, 'extra'], 64, 'extra'],
    [run, [...X, '--no-out'], 64, 'no-out'],
    [run, [...X, '--seed', 'x'], 64, '--seed'],
    [run, [...X, '--seed', '0.5'], 64, '--seed'],
    [run, [...X, '--engine', 'udp'], 64, 'engine', 'udp', 'tcp', 'sim'],
    [run, [...X, ...X], 64, '--config'],
    [run, [...X, '--out', 'a', '--out', 'b'], 64, '--out'],
    [run, [...X, '--print-scripts', 'a', '--print-scripts', 'b'], 64, '--print-scripts'],
    [run, ['--nope'], 64, 'nope'],
    [run, [...X, '--', 'extra'], 64, 'extra'],
    [run, [...X, '--json=maybe'], 64, '--json=maybe', 'true', 'false'],
    [run, [...X, '--out', ''], 64, '--out'],
    [run, [...X, '--print-scripts='], 64, '--print-scripts'],
    [run, ['--config', 'none.yaml'], 65, 'none.yaml'],
    [run, [...X, '--seed', '-1'], 65, '--seed -1', 'seed', -1, 0],
    [run, [...X, '--set', 'agreement.f=9'], 65, '--set agreement.f=9', 'agreement.f', 9, 3],
    [run, [...X, '--set', 'nonsense'], 65, '--set nonsense', 'agreement.f=2'],
    [master, [...X, ...PORT, '--engine', 'sim'], 65, 'x.yaml', 'engine', 'sim', 'tcp'],
    [run, [...X, '--out', 'x.yaml'], 2, 'ERR_RUN_FOLDER', 'x.yaml', 'ENOTDIR'],
    [master, X, 65, 'x.yaml', 'master.port', 0, '--set master.port=7200'],
    [master, [...X, ...PORT, '--secret-file', 'none'], 2, 'ERR_SECRET', 'none', 'ENOENT'],
    [node, X, 64, '--id n1'],
    [node, [...X, '--id', 'n1'], 65, 'x.yaml', 'master.port', 0],
    [node, [...X, ...PORT, '--id', 'n9'], 64, '--id n9', 'n1', 'n2', 'n3'],
    [node, [...X, ...PORT, '--id', ''], 64, '--id'],
  ];
  for (const [main, argv, code, ...facts] of refused) {
    const name = main === run ? 'run' : main === master ? 'master' : 'node';
    it(`exit with ${code} and create no files for: ${name} ${argv.join(' ')}`, async () => {
      const ended = await captured(() => main(argv));
      expectMentions(ended.err, ...facts);
      expect(ended).to.deep.include({ code, out: '' });
      expect(readdirSync('.')).to.deep.equal(['x.yaml']);
    });
  }

  const MISTAKEN = { file: './broken.mjs' };
  const ownFiles: Readonly<Record<string, object>> = {
    'protocol.file': { experiment: 'protocol', protocol: MISTAKEN },
    'agreement.rule.file': { agreement: { f: 0, rule: { ...MISTAKEN, factor: '1/2' } } },
    'gossip.mode.file': { experiment: 'gossip', gossip: { mode: MISTAKEN } },
  };
  for (const [field, fields] of Object.entries(ownFiles)) {
    it(`create no files when ${field} names a file with a syntax error`, async () => {
      const nodes = 'agreement' in fields ? { inputs: [0, 1] } : { count: 2 };
      writeFileSync('x.yaml', JSON.stringify({ experiment: 'agreement', nodes, ...fields }));
      writeFileSync('broken.mjs', 'export default {');
      const refusals = [
        await captured(() => run(X)),
        await captured(() => run([...X, '--engine', 'sim', '--out', 'a'])),
        await captured(() => run([...X, '--set', 'sweep={network.loss: [0]}'])),
        await captured(() => sim(X)),
        await captured(() => master([...X, ...PORT])),
      ];
      for (const { code, err } of refusals) {
        expect(err).to.match(/^ERR_PROTOCOL\b.*\bbroken\.mjs:1:\d+\b/);
        expect(code).to.equal(2);
      }
      const error = await runInLab('x.yaml', { out: 'a' }).catch((thrown: unknown) => thrown);
      expect(error).to.have.property('code', 'ERR_PROTOCOL');
      expect(readdirSync('.').toSorted()).to.deep.equal(['broken.mjs', 'x.yaml']);
    });
  }

  for (const [name, ...facts] of [
    ['./none.py'],
    ['./plain.py', 'chmod +x'],
    ['no-such-program'],
    [join(REPO_ROOT, 'pkg'), 'folder'],
  ] as const) {
    it(`create no files when the simulator can't start the node program ${name}`, async () => {
      const protocol = { program: [name] };
      const text = { experiment: 'protocol', engine: 'sim', nodes: { count: 2 }, protocol };
      writeFileSync('x.yaml', JSON.stringify(text));
      writeFileSync('plain.py', 'print()');
      for (const main of [run, sim]) {
        const { code, err } = await captured(() => main(X));
        expectMentions(err, 'ERR_PROTOCOL', 'protocol.program', name.replace('./', ''), ...facts);
        expect(code).to.equal(2);
      }
      expect(readdirSync('.').toSorted()).to.deep.equal(['plain.py', 'x.yaml']);
    });
  }

  it('write launch scripts and start nothing when invoked as "run --print-scripts"', async () => {
    const { code, out } = await captured(() => run([...X, '--print-scripts', 'scripts']));
    expect(code).to.equal(0);
    expectMentions(out, 4, join(process.cwd(), 'scripts'));
    expect(readdirSync('.').toSorted()).to.deep.equal(['scripts', 'x.yaml']);
  });
});
