/**
 * The entry for CS1380 at Brown University: the examples of its handout ("M3: Node Groups & Gossip Protocols") as
 * typed, and the conventions of its tests.
 */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { Bench, running, until } from '../../support/processes/lab-process.ts';
import { freePort, freePorts, occupyPort } from '../../support/network/ports.ts';
import { TOP } from '../../support/repository.ts';

/** Runs each example as a script of its own, and waits until it has printed what it is to print. */
const READER = `
const { runInThisContext } = require('node:vm');
const lines = [];
const { log } = console;
console.log = (...values) => lines.push(require('node:util').format(...values)) && log(...values);
globalThis.require = require;
(async () => {
  for (const [code, printed] of EXAMPLES) {
    runInThisContext(code);
    while (!lines.some((line) => new RegExp(printed).test(line))) {
      await new Promise((resolve) => setImmediate(resolve));
    }
    lines.length = 0;
  }
  distribution.all.status.stop();
})();
`;

/** What the handout takes for granted. */
const NAMES = 'const { local, all: { gossip }, util: { id, wire: { createRPC } } } = distribution;';

type Example = readonly [code: string, printed: string];

/** The ports are free ones: 8080 may be taken. Only an empty argument was left out, which is no JavaScript. */
const examplesAt = (own: number, other: number, third: number): readonly Example[] => [
  [
    `global.nodeConfig = { "ip": "127.0.0.1",
                    "port": ${own},
                    onStart: (s) => console.log('hi!') }
let distribution = require("distribution.js");
${NAMES}`,
    '^hi!$',
  ],
  [
    `// Get the heap size of the current node
distribution.local.status.get("heapTotal", console.log)`,
    String.raw`^null \d+$`,
  ],
  [
    `// Get the combined sizes of all nodes in the group
distribution.all.status.get("heapTotal", console.log)`,
    String.raw`^\{\} \d+`,
  ],
  [
    `let conf = {ip: "127.0.0.1", port: ${other}};
let cb = (e, v) => console.log("I'm called in Node 1: Node 2 has booted!");
local.status.spawn(conf, cb);`,
    'Node 2 has booted',
  ],
  [
    `let cb1 = () => console.log("Do something useful on Node 2!");
let conf1 = {ip: "127.0.0.1", port: ${third}, onStart: cb1};
let cb2 = (e, v) => console.log("I'm called in Node 1: Node 2 has booted!");
local.status.spawn(conf1, cb2);`,
    'Node 2 has booted',
  ],
  [`distribution.local.groups.get("all", console.log);`, `port: ${third}`],
  [
    `let g = { "507aa": {ip: "127.0.0.1", port: ${own}}
        , "12ab0": {ip: "127.0.0.1", port: ${other}} };
distribution.local.groups.put("browncs", g, console.log);`,
    '12ab0',
  ],
  [
    `let n1 = {ip: "127.0.0.1", port: 9090}
distribution.local.groups.add("browncs", n1);
distribution.local.groups.rem("browncs", id.getSID(n1));
distribution.browncs.groups.get('all', (e, v) => console.log(v));`,
    `12ab0`,
  ],
  [
    `remote = {service: "status", method: "get"};
// if we were on the same node, this would be status.get("nid"),
distribution.all.comm.send(["nid"], remote, () => {});
const f = () => { console.log("Running!"); }
gossip.at(50, createRPC(f), (e, v) => {
  // v = 2134acc705ab…
  gossip.del(v, () => console.log("done!"));
});`,
    '^done!$',
  ],
  [
    `// Register a service
let n = 0;
let counterService = { count: () => { console.log(n++); } }
distribution.local.routes.put(counterService, 'counter');

// N.b.: Ask other nodes to send a message that calls our service via gossip
let msg = [ [], {node: nodeConfig, service: 'counter', method: 'count'} ];
remote = { service: 'comm', method: 'send' };
gossip.send(msg, remote, console.log);`,
    '^1$',
  ],
];

/** A student's folder, with the package and the line of the manual. */
function studentBench(): Bench {
  const bench = new Bench();
  mkdirSync(bench.path('node_modules'));
  symlinkSync(TOP, bench.path('node_modules', 'murmuration'));
  const line = "module.exports = require('murmuration/cmd/distribution.cjs');\n";
  writeFileSync(bench.path('distribution.js'), line);
  return bench;
}

describe('the handout of the course', () => {
  let bench: Bench;
  beforeEach(() => {
    bench = studentBench();
  });
  afterEach(() => bench.clear());

  it('has examples that run as they are typed', async () => {
    const [own, other, third] = await freePorts(3);
    const examples = examplesAt(own!, other!, third!);
    const text = READER.replace('EXAMPLES', () => JSON.stringify(examples));
    writeFileSync(bench.path('program.js'), text);
    const options = { cwd: bench.folder, env: { ...process.env, NODE_PATH: bench.folder } };
    const program = bench.start(process.execPath, ['program.js'], options);
    expect(await program.end(), program.transcript()).to.include({ code: 0 });
    expect(program.stdout).to.include('Do something useful on Node 2!');
  });

  it('starts a node with its configuration as a text', async () => {
    const config = '{"ip": "127.0.0.1", "port": 0, onStart: "(s) => console.log(`hi!`)"}';
    const node = bench.start(process.execPath, ['distribution.js', '--config', config], {
      cwd: bench.folder,
    });
    await node.said(/hi!/);
    await node.said(/listening on 127\.0\.0\.1:\d+/);
    node.kill('SIGTERM');
    expect(await node.end(), node.transcript()).to.include({ code: 0 });
  });

  it('starts a node with --ip and --port', async () => {
    const port = await freePort();
    const args = ['distribution.js', '--ip', '127.0.0.1', `--port=${port}`];
    const node = bench.start(process.execPath, args);
    await node.said(new RegExp(`listening on 127.0.0.1:${port}`));
    node.kill('SIGTERM');
    expect(await node.end(), node.transcript()).to.include({ code: 0 });
  });
});

/**
 * Runs `program.js` as jest 27 would: in a context with classes of its own and few of Node's globals, with a loader
 * that knows neither ES modules nor `exports` and `imports`.
 */
const SANDBOX = `
const { readFileSync } = require('node:fs');
const { isBuiltin, Module } = require('node:module');
const { dirname, resolve } = require('node:path');
const vm = require('node:vm');
process.env.JEST_WORKER_ID = '1';
const context = vm.createContext({
  process, console, Buffer, ArrayBuffer, Uint8Array, URL, TextEncoder, TextDecoder, performance,
  setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate, queueMicrotask,
});
vm.runInContext('globalThis.global = globalThis', context);
const requireFrom = (file) => (name) => {
  if (name === 'node:module') return { Module, createRequire: requireFrom };
  if (isBuiltin(name)) return require(name);
  return load(resolve(name.startsWith('.') ? dirname(file) : 'node_modules', name));
};
function load(file) {
  const module = { exports: {} };
  const text = readFileSync(file, 'utf8').replace(/^#!.*/, '');
  const names = ['module', 'exports', 'require', '__filename'];
  const options = { parsingContext: context, filename: file };
  vm.compileFunction(text, names, options)(module, module.exports, requireFrom(file), file);
  return module.exports;
}
load(resolve('program.js'));
`;

/** What the programs below share. `call` gives the arguments with which a function calls back. */
const HELPERS = `
const assert = require('node:assert/strict');
const call = (fn, ...args) => new Promise((done) => fn(...args, (...answer) => done(answer)));
const anywhere = { ip: '127.0.0.1', port: 0 };
`;

describe('the tests of the course', () => {
  let bench: Bench;
  beforeEach(() => {
    bench = studentBench();
    writeFileSync(bench.path('sandbox.js'), SANDBOX);
  });
  afterEach(() => bench.clear());

  /** The program must reach its last line, end by itself, and leave no process. */
  async function expectToPass(body: string, ...args: readonly string[]): Promise<void> {
    const text = `${HELPERS}(async () => {${body}})().then(() => console.log('passed'));`;
    writeFileSync(bench.path('program.js'), text);
    const program = bench.start(process.execPath, args);
    expect(await program.end(), program.transcript()).to.include({ code: 0 });
    expect(program.stdout, program.transcript()).to.include('passed');
    await until('all processes have ended', () => running(program).length === 0);
  }
  const inSandbox = (body: string): Promise<void> => expectToPass(body, 'sandbox.js');

  it('get a node that does not listen by itself, and that ignores the options of jest', () =>
    expectToPass(
      `const distribution = require('./distribution.js');
      assert.equal(distribution, globalThis.distribution);
      assert.deepEqual(distribution.node.config, { ip: '127.0.0.1', port: 8080 });
      assert.deepEqual(global.nodeConfig, distribution.node.config);
      assert.equal(await distribution.local.status.get('port'), 8080);
      assert.equal(distribution.node.server, undefined);`,
      'sandbox.js',
      '--config',
      'jest.config.js',
    ));

  it('get the server from start, and values and errors of their own context', () =>
    inSandbox(`global.nodeConfig = anywhere;
      const distribution = require('./distribution.js');
      const { node } = distribution;
      const [[server], [same]] = await Promise.all([call(node.start), call(node.start)]);
      for (const other of [same, node.server, await node.start()]) assert.equal(other, server);
      const { comm, routes, status } = distribution.local;
      await routes.put({ echo: (value) => value }, 'mirror');
      const value = { list: [1, { at: new Date(0) }] };
      const echo = { node: node.config, service: 'mirror', method: 'echo' };
      assert.deepEqual(await comm.send([value], echo), value);
      const remote = { node: await status.spawn(anywhere), service: 'status', method: 'get' };
      const [error] = await call(comm.send, ['nothing'], remote);
      assert.ok(error instanceof Error);
      server.close();`));

  it('get null or an error from start once they have called the export', async () => {
    const [taken, port] = [await occupyPort(), await freePort()];
    await inSandbox(`const entry = require('./distribution.js');
      assert.equal(entry(), globalThis.distribution);
      const [error] = await call(entry({ port: ${taken.port} }).node.start);
      assert.equal(error.code, 'ERR_PORT_TAKEN');
      assert.deepEqual(await call(entry({ port: ${port} }).node.start), [null]);
      assert.equal(distribution.node.server.address.port, ${port});
      assert.equal(global.nodeConfig.port, ${port});
      entry({ port: ${port} });
      assert.throws(() => entry(anywhere), { code: 'ERR_STARTED' });
      distribution.node.server.close();`).finally(() => taken.close());
  });

  it('get the server after such a call if their callback names it', () =>
    inSandbox(`const { node } = require('./distribution.js')(anywhere);
      assert.equal(await new Promise((done) => node.start((server) => done(server))), node.server);
      assert.equal(await new Promise((done) => node.start((serverError) => done(serverError))), null);
      node.server.close();`));

  it('start a stopped node again, and keep using the services that they hold', () =>
    inSandbox(`const { node, util } = require('./distribution.js')(anywhere);
      await node.start();
      const { address } = node.server;
      const { comm, routes, status } = distribution.local;
      for (const stop of [() => node.server.close(), () => status.stop()]) {
        await stop();
        assert.deepEqual(await call(node.start), [null]);
        assert.deepEqual(node.server.address, address);
        assert.equal(await routes.get('status'), status);
        const remote = { node: await status.spawn(anywhere), service: 'status', method: 'get' };
        assert.equal(await comm.send(['port'], remote), remote.node.port);
      }
      node.server.close();
      const double = util.wire.createRPC(util.wire.toAsync((n) => 2 * n));
      await node.start();
      const other = await status.spawn(anywhere);
      await comm.send([{ double }, 'twice'], { node: other, service: 'routes', method: 'put' });
      assert.equal(await comm.send([4], { node: other, service: 'twice', method: 'double' }), 8);
      node.server.close();`));

  it('find services by {service, gid}, and make functions call back', () =>
    inSandbox(`const { local, util } = require('./distribution.js')();
      const { get } = local.routes;
      assert.equal(await get({ service: 'status' }), local.status);
      local.groups.put('pair', {});
      const [, found] = await call(get, { service: 'comm', gid: 'pair' });
      assert.equal(found, distribution.pair.comm);
      assert.ok(Object.keys(distribution).includes('pair'));
      assert.match(require('node:util').inspect(distribution), /pair/);
      await assert.rejects(get({ service: 'mem', gid: 'pair' }), { code: 'ERR_NO_SERVICE' });
      const [error] = await call(get, { service: 'comm', gid: 'trio' });
      assert.equal(error.code, 'ERR_NO_GROUP');
      const parse = util.wire.toAsync(JSON.parse);
      assert.deepEqual(await call(parse, '7'), [null, 7]);
      assert.ok((await call(parse, '{'))[0] instanceof SyntaxError);`));

  for (const name of ['./distribution.js', 'murmuration/distribution.js']) {
    it(`are not needed for the node of ${name} to start, whatever options the program has`, () =>
      expectToPass(
        `const server = await new Promise((onStart) => require('${name}')({ ...anywhere, onStart }));
        assert.equal(distribution.node.server, server);
        assert.deepEqual(await call(distribution.node.start), [null]);
        server.close();
        await distribution.node.ended;`,
        'program.js',
        '--port',
        'its own',
      ));
  }
});
