/** Tests `maelstrom test --engine sim`, and uses its repeatable runs to test the explanations of common mistakes. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { shellWords } from '../../support/documents.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();

/** @param top The code before `runNode`. Each node must get its own copy of the variables declared there. */
function simulate(top: string, handlers: string, options: string, nodeOptions = '{}') {
  const source = `#!/usr/bin/env node
    import { runNode, KeyValue } from 'murmuration/maelstrom';
    ${top}
    runNode((node) => { ${handlers} }, ${nodeOptions});`;
  return simulateFile('node.mjs', source, options);
}

async function simulateFile(name: string, source: string, options: string) {
  const cwd = folder();
  // Add a strict tsconfig.json. Node.js ignores this file, so the simulator mustn't let it put a CommonJS program in
  // strict mode.
  writeFileSync(join(cwd, 'tsconfig.json'), '{ "compilerOptions": { "strict": true } }');
  writeFileSync(join(cwd, name), source, { mode: 0o755 });
  const args = shellWords(`test --engine sim --bin ${name} --seed 1 --out out ${options}`);
  const said = await call('maelstrom', args, { cwd });
  return { ...said, cwd, problem: said.stdout.split(/(?:What went wrong|Warnings):\n/)[1] ?? '' };
}

const BROADCAST = `
  node.on('topology', () => ({ type: 'topology_ok' }));
  node.on('read', () => ({ type: 'read_ok', messages: [...seen] }));
  node.on('tell', ({ message }) => (seen.add(message), { type: 'tell_ok' }));
  node.on('broadcast', ({ message }) => {
    seen.add(message);
    for (const to of node.others) node.call(to, { type: 'tell', message }, () => {}, { deadlineMs: Number(process.argv[2]), retryMs: 500 });
    return { type: 'broadcast_ok' };
  });`;
const PARTITIONS =
  '-w broadcast --node-count 3 --time-limit 20 --rate 5 --nemesis partition --runs 20';

describe('maelstrom test --engine sim', () => {
  it('reports a timed-out request first, then the anomaly that it caused, and then the full results', async () => {
    const { stdout } = await simulate(
      'const logs = {};',
      `node.on('send', ({ key, msg }) => ({ type: 'send_ok', offset: (logs[key] ??= []).push(msg) - 1 }));
      node.on('poll', ({ offsets }) => ({ type: 'poll_ok', msgs: Object.fromEntries(
        Object.entries(offsets).map(([key, from]) => [key, [...(logs[key] ?? []).entries()].slice(from)])) }));
      node.on('list_committed_offsets', () => ({ type: 'list_committed_offsets_ok', offsets: {} }));
      node.on('commit_offsets', () => new Promise(() => {}));`,
      '-w kafka --node-count 1 --time-limit 3 --rate 20 --recovery-time 0',
    );
    expect(stdout).to.match(
      /What went wrong:\nn0 .*commit_offsets[^]*\nunseen: [^]*:valid\? false/,
    );
  });

  it('fails a node that stops retrying during a partition, and prints a command that replays the run exactly', async () => {
    const { code, stdout, cwd } = await simulate(
      'const seen = new Set();',
      BROADCAST,
      `${PARTITIONS} -- 15000`,
    );
    expect(code, stdout).to.equal(1);
    const words = shellWords(stdout.trim().split('\n').at(-1) ?? '');
    const again = await call('maelstrom', words.slice(words.indexOf('test')), { cwd });
    const historyIn = (place: string): string =>
      readFileSync(join(cwd, place, 'history.txt'), 'utf8');
    expect(again.code).to.equal(1);
    expect(historyIn('store/latest')).to.equal(historyIn('out'));
  });

  it('passes a node that keeps retrying until the partition heals', async () => {
    const { code, stdout } = await simulate(
      'const seen = new Set();',
      BROADCAST,
      `${PARTITIONS} -- 100000`,
    );
    expect(code, stdout).to.equal(0);
    expectMentions(stdout.trim().split('\n').at(-1) ?? '', 20);
  });

  it('fails a node with an unhandled promise rejection, which would crash a real process', async () => {
    const { code, problem } = await simulate(
      "async function audit() { throw new Error('boom'); }",
      "node.on('echo', ({ echo }) => (audit(), { type: 'echo_ok', echo }));",
      '-w echo --node-count 1 --runs 3',
    );
    expect(code).to.equal(1);
    expectMentions(problem, 'n0', 'boom');
  });

  it('passes plain objects to the program and provides the Buffer global', async () => {
    const { code, stdout } = await simulate(
      "import assert from 'node:assert/strict';",
      `node.on('echo', (body) => {
        assert.deepEqual([body, node.ids, node.others], [{ ...body }, [...node.ids], [...node.others]]);
        return { type: 'echo_ok', echo: Buffer.from(body.echo).toString() };
      });`,
      '-w echo --node-count 2 --time-limit 2',
    );
    expect(code, stdout).to.equal(0);
  });

  for (const [top, handler, ...told] of [
    ['', 'try { fetch(); } catch {}', 'fetch'],
    ['', 'new AbortController();', 'AbortController'],
    ['', 'performance.mark();', 'performance.mark'],
    ["import { once } from 'node:events';", 'once();', 'events.once'],
    ["import { hrtime } from 'node:process';", 'hrtime();', 'process.hrtime'],
    ['await null;', '', 'top-level await'],
    ["import fs from 'node:fs';", "fs.writeSync(1, '');", 'node:fs'],
    ['', "process.stdout.write('');", 'process.stdout'],
    ['', 'crypto.randomUUID();', 'crypto.randomUUID', 'Math.random'],
  ]) {
    it(`rejects a program that uses ${told[0]}`, async () => {
      const { code, stderr } = await simulate(
        top ?? '',
        `node.on('echo', () => { ${handler} });`,
        '-w echo',
      );
      expect(code).to.equal(2);
      expectMentions(stderr, 'node.mjs', ...told);
    });
  }
});

const proxy = (cas: string): string => `
    const store = new KeyValue(node, 'lin-kv');
    node.on('read', async ({ key }) => ({ type: 'read_ok', value: await store.read(key) }));
    node.on('write', ({ key, value }) => store.write(key, value));
    node.on('cas', ({ key, from, to }) => ${cas});`;

describe('a Maelstrom simulation test with vacuous runs', () => {
  const STORE = '-w lin-kv --node-count 2 --concurrency 2n --time-limit 10';
  const CORRECT = proxy('store.cas(key, from, to)');
  const rejecting = (code: number): string => proxy(`({ type: 'error', code: ${code} })`);

  // Seed 24 gives a vacuous run, because no `cas` request happens to match the stored value.
  for (const seed of [23, 24]) {
    it(`passes and counts the vacuous run separately when the first seed is ${seed}`, async () => {
      const { code, stdout } = await simulate('', CORRECT, `${STORE} --seed ${seed} --runs 2`);
      expect(code, stdout).to.equal(0);
      expect(stdout).to.include('1 valid run and 1 vacuous run');
    });
  }

  it('is inconclusive if every run is vacuous', async () => {
    const { code, stdout } = await simulate('', rejecting(22), `${STORE} --runs 3`);
    expect(code, stdout).to.equal(2);
    expect(stdout).to.include('3 vacuous runs');
  });

  for (const [what, error, options] of [
    ['with an unrelated error', 11, ''],
    ['with "key does not exist" although the key was written', 20, ''],
    ['with "precondition failed" when some should have succeeded', 22, '--rate 100'],
  ] as const) {
    it(`still fails a node that rejects every "cas" request ${what}`, async () => {
      expect((await simulate('', rejecting(error), `${STORE} ${options}`)).code).to.equal(1);
    });
  }
});

const generating = (id: string, before = ''): string =>
  `node.on('generate', async () => { ${before}; return { type: 'generate_ok', id: ${id} }; });`;

describe('a program in virtual time', () => {
  const IDS = '-w unique-ids --node-count 2 --rate 500 --time-limit 1';
  const KILLS = '-w unique-ids --node-count 2 --time-limit 20 --nemesis kill --nemesis-interval 1';
  for (const [what, top, before] of [
    [
      'import a module dynamically',
      '',
      "await (await import('node:timers/promises')).setTimeout(1);",
    ],
    [
      'cancel a timer by its ID',
      '',
      'clearTimeout(+setTimeout(() => { throw new Error(); }, 1)); await node.sleep(5);',
    ],
    [
      'rely on the order of timers',
      '',
      "const order = []; setTimeout(() => order.push(2), 1.9); setTimeout(() => order.push(3), 1.1); setImmediate(() => order.push(1)); await node.sleep(5); if (order.join('') !== '123') throw new Error(order.join());",
    ],
    ['busy-wait on the clock', '', 'for (const t = Date.now(); Date.now() === t; );'],
    ['busy-wait on node.now', '', 'await null; for (const t = node.now; node.now < t + 1; );'],
    ['use its own globals', 'globalThis.own = 0;', 'assert.equal(++own, ++n)'],
    ['read the date as a string', '', 'assert.match(Date(), / 202\\d /)'],
    [
      'use intervals and cancel timers',
      '',
      `clearTimeout(setTimeout(assert.fail, 1));
      let ticks = 0, interval;
      await new Promise((done) => (interval = setInterval(() => ++ticks === 3 && done(), 2)));
      clearInterval(interval);
      await node.sleep(10);
      assert.equal(ticks, 3)`,
    ],
    [
      'sleep with timers/promises',
      "import { setTimeout as sleep } from 'node:timers/promises';",
      'const t = node.now; await sleep(20); assert(node.now - t > 19)',
    ],
    [
      'catch an RpcError as an Error',
      '',
      "assert(await new KeyValue(node, 'lin-kv').read('k').catch((e) => e instanceof Error))",
    ],
  ] as const) {
    it(`can ${what}`, async () => {
      const { code, stdout } = await simulate(
        `import assert from 'node:assert'; let count = 0, n = 0; ${top}`,
        generating('node.id + count++', before),
        `${IDS} --availability total`,
      );
      expect(code, stdout).to.equal(0);
    });
  }

  it('can log any value', async () => {
    const { code, cwd } = await simulate(
      'const loop = { big: 12n }; loop.self = loop;',
      generating('Math.random()', "console.error(loop); node.log(loop); node.log('x', loop)"),
      IDS,
    );
    expect(code).to.equal(0);
    const lines = readFileSync(join(cwd, 'out/node-logs/n0.log'), 'utf8').split('\n');
    for (const line of lines.slice(0, 3)) expect(line).to.include('12n').and.include('Circular');
  });

  it('gets a realistic Date.now(), so timestamp-based IDs that overflow 53 bits collide', async () => {
    const id = 'Date.now() * 1e6 + (count++ % 10) * 2 + node.ids.indexOf(node.id)';
    expect((await simulate('let count = 0;', generating(id), IDS)).code).to.equal(1);
  });

  for (const [name, header, code] of [
    ['node.cjs', "const { runNode } = require('murmuration/maelstrom');", 0],
    ['node.cjs', "'use strict'; const { runNode } = require('murmuration/maelstrom');", 1],
    ['node.mjs', "import { runNode } from 'murmuration/maelstrom';", 1],
  ] as const) {
    it(`makes the run exit with ${code} if it assigns to an undeclared variable and starts with: ${header}`, async () => {
      const source = `#!/usr/bin/env node
        ${header} runNode((node) => { ${generating('id', 'id = Math.random()')} });`;
      expect((await simulateFile(name, source, IDS)).code).to.equal(code);
    });
  }

  for (const [options, code] of [
    ['{}', 0],
    ['{ seed: Date.now() }', 0],
    ['{ seed: 7 }', 1],
  ] as const) {
    it(`${code === 0 ? 'gets new' : 'repeats its'} random numbers after a restart when the runNode() options are ${options}`, async () => {
      const handler = generating('String(node.random.float())');
      expect((await simulate('', handler, KILLS, options)).code).to.equal(code);
    });
  }

  it('gets only the error about a missing runNode() call, even if it also uses top-level await', async () => {
    const { code, stderr } = await simulateFile('node.ts', '#!/usr/bin/env node\nawait 1;', IDS);
    expect(code).to.equal(2);
    expect(stderr).to.include('runNode').and.not.include('await');
  });

  for (const latency of [0, 10]) {
    longIf(latency > 0)(
      `fails early if it causes a message storm (latency: ${latency} ms)`,
      async () => {
        const { code, problem } = await simulate(
          '',
          `const spread = () => node.others.forEach((peer) => node.send(peer, { type: 'rumor' }));
        node.on('rumor', spread).on('echo', spread);`,
          `-w echo --node-count 3 --latency ${latency}`,
        );
        expect(code).to.equal(1);
        expect(problem).to.match(/message storm.*"rumor"/);
      },
    );
  }
});

describe('the explanation of a typical mistake', () => {
  const COUNTER = '-w g-counter --node-count 3 --rate 100 --time-limit 1 --runs 30';

  it('identifies a read-modify-write race even when messages have no latency', async () => {
    const { problem } = await simulate(
      '',
      `
      const get = (then) => node.call('lin-kv', { type: 'read', key: 'sum' }, ({ body }) => then(body?.value ?? 0));
      node.on('read', (_, asked) => get((value) => node.reply(asked, { type: 'read_ok', value })));
      node.on('add', ({ delta }, asked) => get((sum) =>
        node.call('lin-kv', { type: 'write', key: 'sum', value: sum + delta }, () => node.reply(asked, { type: 'add_ok' }))));`,
      COUNTER,
    );
    expectMentions(problem, 'lin-kv', '"sum"', 'cas');
  });

  it('identifies a stale read from seq-kv', async () => {
    const { problem } = await simulate(
      'let own = 0;',
      `
      const sum = (keys, total, then) => keys.length === 0 ? then(total)
        : node.call('seq-kv', { type: 'read', key: keys[0] }, ({ body }) => sum(keys.slice(1), total + (body?.value ?? 0), then));
      node.on('read', (_, asked) => sum(node.ids, 0, (value) => node.reply(asked, { type: 'read_ok', value })));
      node.on('add', ({ delta }, asked) =>
        node.call('seq-kv', { type: 'write', key: node.id, value: (own += delta) }, () => node.reply(asked, { type: 'add_ok' })));`,
      COUNTER,
    );
    const [, answer, newest] =
      /final read, seq-kv returned (\d+) .*, but the latest value was (\d+)/.exec(problem) ?? [];
    expect(Number(answer), problem).to.be.below(Number(newest));
  });

  it('says that a "cas" request that changes nothing doesn\'t prevent a stale read', async () => {
    const { problem } = await simulate(
      'let own = 0;',
      `
      const sum = (keys, total, then) => keys.length === 0 ? then(total)
        : node.call('seq-kv', { type: 'read', key: keys[0] }, ({ body }) => {
          const value = body?.value ?? 0;
          node.call('seq-kv', { type: 'cas', key: keys[0], from: value, to: value }, () => sum(keys.slice(1), total + value, then));
        });
      node.on('read', (_, asked) => sum(node.ids, 0, (value) => node.reply(asked, { type: 'read_ok', value })));
      node.on('add', ({ delta }, asked) =>
        node.call('seq-kv', { type: 'write', key: node.id, value: (own += delta) }, () => node.reply(asked, { type: 'add_ok' })));`,
      COUNTER,
    );
    expectMentions(problem, 'cas that changes nothing');
  });

  it('doesn\'t blame an unrelated write or a stale read when a node loses "add" requests', async () => {
    const { problem } = await simulate(
      'let writes = 0;',
      `
      const get = (then) => node.call('seq-kv', { type: 'read', key: 'sum' }, ({ body }) => then(body?.value ?? 0));
      node.on('read', (_, asked) => get(() => node.call('seq-kv', { type: 'write', key: 'sync', value: node.id + ++writes }, () =>
        get((value) => node.reply(asked, { type: 'read_ok', value })))));
      node.on('add', ({ delta }, asked) => get((from) =>
        node.call('seq-kv', { type: 'cas', key: 'sum', from, to: from + delta, create_if_not_exists: true }, () => node.reply(asked, { type: 'add_ok' }))));`,
      '-w g-counter --node-count 3 --rate 100 --time-limit 5',
    );
    expect(problem)
      .to.include('All nodes report this sum')
      .and.not.match(/overwrote key "sync"|During a final read/);
  });

  it('lists the messages that a partition dropped', async () => {
    const { problem } = await simulate(
      'let value = 0;',
      `
      node.on('read', () => ({ type: 'read_ok', value }));
      node.on('tell', ({ delta }) => void (value += delta));
      node.on('add', ({ delta }) => { value += delta; for (const to of node.others) node.send(to, { type: 'tell', delta }); return { type: 'add_ok' }; });`,
      `${COUNTER} --nemesis partition`,
    );
    expect(problem).to.match(/disagree.*partitioned[^]*tell .*LOST/);
  });

  for (const [nodes, first, said] of [
    [2, 0, /n\d and n\d both assigned that offset[^]*send ok[^]*send ok/],
    [1, 1, /send on n0 returned offset \d+, but a poll on n0 returned[^]*poll ok/],
  ] as const) {
    it(`quotes the operations that disagree about an offset in a ${nodes}-node cluster`, async () => {
      const { problem } = await simulate(
        'const logs = {};',
        `
        node.on('send', ({ key, msg }) => ({ type: 'send_ok', offset: (logs[key] ??= []).push(msg) - 1 + ${first} }));
        node.on('poll', ({ offsets }) => ({ type: 'poll_ok', msgs: Object.fromEntries(Object.entries(offsets).map(([key, at]) => [key, [...(logs[key] ?? []).entries()].slice(at)])) }));
        node.on('commit_offsets', () => ({ type: 'commit_offsets_ok' }));
        node.on('list_committed_offsets', () => ({ type: 'list_committed_offsets_ok', offsets: {} }));`,
        `-w kafka --node-count ${nodes} --rate 100 --time-limit 2`,
      );
      expect(problem).to.match(said);
    });
  }

  it('reports that a node sent replies to lin-kv, which only accepts requests', async () => {
    const { problem, cwd } = await simulate(
      '',
      `
      node.on('echo', ({ echo }) => (node.send('lin-kv', { type: 'error', code: 10 }), { type: 'echo_ok', echo }));`,
      '-w echo --node-count 1 --time-limit 2',
    );
    const { net, stats } = JSON.parse(readFileSync(join(cwd, 'out/results.json'), 'utf8'));
    expectMentions(problem, 'n0', 'lin-kv', stats.count);
    expect(net.servers['msg-count']).to.equal(stats.count);
  });
});
