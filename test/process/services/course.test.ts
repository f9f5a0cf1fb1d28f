/** The examples of the course's handout (CS1380 at Brown University, "M3: Node Groups & Gossip Protocols"), as typed. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { afterEach, beforeEach, describe, it } from 'mocha';
import { Bench } from '../../support/processes/lab-process.ts';
import { freePort } from '../../support/network/ports.ts';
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

describe('the handout of the course', () => {
  let bench: Bench;
  beforeEach(() => {
    bench = new Bench();
    const entry = join(TOP, 'cmd', 'distribution.cjs');
    const text = `module.exports = require(${JSON.stringify(entry)});\n`;
    writeFileSync(bench.path('distribution.js'), text);
  });
  afterEach(() => bench.clear());

  it('has examples that run as they are typed', async () => {
    const examples = examplesAt(await freePort(), await freePort(), await freePort());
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
});
