/** Spawned nodes that crash, hang, or never start mustn't leak processes, ports, or handles. */
import { expect } from 'chai';
import { after, afterEach, before, beforeEach, describe, it } from 'mocha';
import { long } from '../../support/effort.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import {
  ProcessWorkspace,
  HANG_TIMEOUT_MS,
  until,
  type Command,
} from '../../support/processes/lab-process.ts';
import {
  childrenOf,
  commandLine,
  startPackageScript,
  printedValuesOf,
} from '../../support/services/script.ts';
import { isFree, occupyPort } from '../../support/network/ports.ts';

const SECRET = 'known to the nodes of this test alone';

/**
 * A script that starts a node and defines `spawn`, which spawns a child with the given fields and prints the result. A
 * local launch command stands in for one that connects to other machines.
 */
const SPAWNING = `
  const launch = 'env HOST_NAME={host}';
  const own = { ip: '127.0.0.1', port: 0, launch, secret: '${SECRET}', log: () => {} };
  const d = createDistribution(own);
  const server = await d.node.start();
  const spawn = (name, more, then = () => {}) => {
    const config = { ip: '127.0.0.1', port: 0, bootMs: ${HANG_TIMEOUT_MS}, ...more };
    d.local.status.spawn(config, (error, node) => {
      say('answer', name, told(error), node);
      then();
    });
  };
  const hanging = { onStart: () => new Promise(() => {}) };
  const long = (letters) => {
    // Each of these letters takes two bytes.
    const text = 'é'.repeat(letters);
    return { onStart: new Function('return () => console.log("it has", "' + text + '".length)')() };
  };
`;

interface Answer {
  readonly error: { readonly code: string; readonly message: string } | null;
  readonly node: unknown;
}

/** Returns the `spawn` results printed so far, keyed by name. */
function answers(command: Command): ReadonlyMap<unknown, Answer> {
  const said = printedValuesOf(command).filter(([kind]) => kind === 'answer');
  const byName = new Map(
    said.map(([, name, error, node]) => [name, { error, node } as Answer] as const),
  );
  expect(byName.size, 'each is called back once').to.equal(said.length);
  return byName;
}

function answered(command: Command, count: number): Promise<number> {
  return until(`${count} answers`, () => answers(command).size === count);
}

function nobody(command: Command): Promise<number> {
  return until('no process is left', () => childrenOf(command).length === 0);
}

describe("status.spawn() with a child that can't start", () => {
  /** Failing `onStart` functions, each with the details that the error must mention. */
  const FAILING: Readonly<Record<string, readonly [onStart: string, ...tells: Mention[]]>> = {
    throws: ["() => { throw new Error('not in this weather'); }", 'not in this weather'],
    'throws a string': ["() => { throw 'a mere text'; }", 'a mere text'],
    rejects: ["async () => { throw new Error('broken promise'); }", 'broken promise'],
    exits: ['() => process.exit(7)', 7],
    'exits with 0': ['() => process.exit(0)'],
    'writes to stderr and exits': [
      "() => { console.error('last words'); process.exit(3); }",
      3,
      'last words',
    ],
    'kills itself': ["() => { process.kill(process.pid, 'SIGKILL'); }", 'SIGKILL'],
    'stops its own server': ['(server) => server.close()'],
  };
  const ENDLESS = {
    'waits forever': '() => new Promise(() => {})',
    'is busy forever': '() => { for (;;); }',
  };

  let bench: ProcessWorkspace;
  let parent: Command;
  let port = 0;
  before(async () => {
    bench = new ProcessWorkspace();
    const taken = await occupyPort();
    ({ port } = taken);
    const spawns = [
      ...Object.entries(FAILING).map(([name, [onStart]]) => [name, `{ onStart: ${onStart} }`]),
      ...Object.entries(ENDLESS).map(([name, onStart]) => {
        return [name, `{ bootMs: 700, onStart: ${onStart} }`];
      }),
      ['a taken port', `{ port: ${port} }`],
      ['no host', "{ host: '-x' }"],
      ['too long', 'long(1_000_000)'],
    ];
    const calls = spawns.map(([name, config]) => `spawn(${JSON.stringify(name)}, ${config});`);
    parent = startPackageScript(bench, `${SPAWNING} ${calls.join('\n')}`);
    await answered(parent, spawns.length);
    await taken.close();
  });
  after(() => bench.clear());

  /** Asserts that the named spawn failed with an error that mentions these details. */
  function expectFailure(name: string, ...tells: readonly Mention[]): void {
    const { code, message = '' } = answers(parent).get(name)?.error ?? {};
    expect(code, message).to.equal('ERR_SPAWN');
    if (tells.length > 0) expectMentions(message, ...tells);
  }

  for (const [name, [, ...tells]] of Object.entries(FAILING)) {
    it(`fails with ERR_SPAWN when onStart ${name}`, () => {
      expectFailure(name, ...tells);
    });
  }

  for (const name of Object.keys(ENDLESS)) {
    it(`times out after bootMs when onStart ${name}`, () => expectFailure(name, 700));
  }

  it('fails and names the port when another process is using it', () => {
    expectFailure('a taken port', port);
  });

  it('fails when the host name is invalid or the source code of onStart is too large', () => {
    expectFailure('no host', '-x');
    expectFailure('too long', 1_500_000, 'onStart');
  });

  it("fails with ERR_SPAWN when the configuration exceeds the system's 1 MiB environment size", async () => {
    const text = `${SPAWNING} spawn('large', long(600_000), () => d.local.status.stop(() => {}));`;
    // Set a 4 MiB stack to limit the environment to 1 MiB. Linux allows a quarter of the stack size, and macOS always
    // allows 1 MiB.
    const limited = startPackageScript(bench, text, [
      '/bin/sh',
      '-c',
      'ulimit -s 4096; exec "$@"',
      'sh',
    ]);
    await answered(limited, 1);
    const { code, message = '' } = answers(limited).get('large')?.error ?? {};
    expect(code).to.equal('ERR_SPAWN');
    expectMentions(message, 'configuration', 'environment', 'onStart');
  });

  it('leaves no child processes running', async () => {
    await nobody(parent);
    expect(childrenOf(parent)).to.deep.equal([]);
    parent.kill('SIGTERM');
    await parent.end();
  });
});

describe('spawned node processes', () => {
  let bench: ProcessWorkspace;
  beforeEach(() => {
    bench = new ProcessWorkspace();
  });
  afterEach(() => bench.clear());

  it('run onStart locally or remotely, keep the secret out of argv, and exit when the parent is killed', async () => {
    const onStart = "() => console.log('on', process.env.HOST_NAME)";
    const parent = startPackageScript(
      bench,
      `${SPAWNING}
      spawn('here', {});
      spawn('any usual length', long(130_000));
      spawn('elsewhere', { host: 'beta', onStart: ${onStart} });`,
    );
    await answered(parent, 3);
    for (const [name, { error }] of answers(parent)) expect(error, String(name)).to.equal(null);
    expect(answers(parent).get('elsewhere')?.node).to.include({ host: 'beta' });
    // Children share their parent's stdout.
    await parent.said(/it has 130000/);
    await parent.said(/on beta/);
    const children = childrenOf(parent).map(commandLine);
    expect(children.filter((line) => line.includes('node.cjs'))).to.have.length.of.at.least(2);
    for (const line of children) expect(line).to.not.include(SECRET);
    parent.kill('SIGKILL');
    await parent.end();
    await nobody(parent);
  });

  it("make spawn() report the signal if they're killed during boot, and exit if their parent is killed during boot", async () => {
    const then = "() => { spawn('second', hanging); spawn('third', {}); }";
    const parent = startPackageScript(bench, `${SPAWNING} spawn('first', hanging, ${then});`);
    // Read the PID only once. A second lookup could miss the child, and PID 0 would signal the test runner's own
    // process group.
    let child: number | undefined;
    await until('a child', () => ([child] = childrenOf(parent)).length === 1);
    if (child === undefined) throw new Error('there is no child to kill');
    process.kill(child, 'SIGKILL');
    await answered(parent, 1);
    const { code, message = '' } = answers(parent).get('first')?.error ?? {};
    expect(code).to.equal('ERR_SPAWN');
    expectMentions(message, 'SIGKILL', '127.0.0.1');
    await until('two children', () => childrenOf(parent).length === 2);
    parent.kill('SIGKILL');
    await parent.end();
    await nobody(parent);
  });

  it('exit when their parent crashes with an uncaught exception', async () => {
    const parent = startPackageScript(
      bench,
      `${SPAWNING} spawn('one', {}); setTimeout(() => { throw new Error('bug'); });`,
    );
    expect((await parent.end()).code).to.equal(1);
    await nobody(parent);
  });

  it('log only problems to stderr, and label each line with their listening address', async () => {
    const text = `
      const config = { ip: '127.0.0.1', port: 0 };
      const d = createDistribution(config);
      const { address } = await d.node.start();
      const [one, two] = [await d.local.status.spawn(config), await d.local.status.spawn(config)];
      const on = (node, method, ...args) =>
        d.local.comm.send(args, { node, service: 'status', method });
      await on(one, 'get', 'ip');
      const known = { node: one, service: 'comm', method: 'send' };
      const ask = () => d.local.comm.send([['pid'], { node: two, service: 'status', method: 'get' }], known);
      await ask();
      await on(two, 'stop');
      await on(one, 'spawn', two);
      await ask();
      const stranger = createDistribution({ ...config, secret: 'not known to the others', log: () => {} });
      await stranger.node.start();
      for (const to of [address, one]) {
        const remote = { node: to, service: 'status', method: 'get' };
        await stranger.local.comm.send(['ip'], remote).catch(() => {});
      }
      say('ports', address.port, one.port);
      await stranger.local.status.stop();
      await d.all.status.stop();
    `;
    const parent = startPackageScript(bench, text);
    expect((await parent.end()).code, parent.transcript()).to.equal(0);
    const ports = printedValuesOf(parent)[0]?.slice(1) ?? [];
    const sources = parent.stderr
      .trim()
      .split('\n')
      .map((line) => (JSON.parse(line) as { source: string }).source);
    expect(sources).to.have.members(ports.map((port) => `127.0.0.1:${String(port)}`));
  });

  long('each get their own port and process when 50 are spawned at once', async () => {
    const text = `${SPAWNING}
      const nodes = await Promise.all(Array.from({ length: 50 }, (_, number) =>
        d.local.status.spawn({ ip: '127.0.0.1', port: 0, number, bootMs: 60_000 })));
      say('nodes', nodes);
      const { values } = await d.all.status.get('pid');
      say('pids', Object.values(values));
      await d.all.status.stop();
    `;
    const parent = startPackageScript(bench, text);
    const { code } = await parent.end(2 * HANG_TIMEOUT_MS);
    expect(code, parent.transcript()).to.equal(0);
    const said = Object.fromEntries(printedValuesOf(parent) as [string, unknown[]][]);
    const nodes = said['nodes'] as { number: number; port: number }[];
    expect(nodes.map(({ number }) => number)).to.deep.equal(
      Array.from({ length: 50 }, (_, i) => i),
    );
    expect(new Set(nodes.map(({ port }) => port)).size).to.equal(50);
    expect(new Set(said['pids']).size, 'with the parent').to.equal(51);
    await nobody(parent);
  });

  it('leave no handles, ports, or processes behind when their parent closes its server', async () => {
    const text = `${SPAWNING}
      await d.local.status.spawn({ ip: '127.0.0.1', port: 0 });
      spawn('under way', hanging);
      say('port', server.address.port);
      server.close(() => say('closed'));
    `;
    const parent = startPackageScript(bench, text);
    const { code } = await parent.end();
    expect(code, parent.transcript()).to.equal(0);
    expect(childrenOf(parent)).to.deep.equal([]);
    const kinds = printedValuesOf(parent).map(([kind]) => kind);
    expect(kinds.filter((kind) => kind === 'closed')).to.have.length(1);
    expect(answers(parent).get('under way')?.error).to.have.property('code');
    const port = Number(printedValuesOf(parent).find(([kind]) => kind === 'port')?.[1]);
    expect(await isFree('127.0.0.1', port)).to.equal(true);
  });
});
