import { runInThisContext } from 'node:vm';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Reply } from '../../../../pkg/services/calls/method.ts';
import { callUserFunction } from '../../../../pkg/services/calls/user-functions.ts';
import { doubtfulCallback } from '../../../../pkg/services/calls/callback-use.ts';

/** Each method responds with 42 when called with the arguments `[21]`. */
const METHODS = [
  '(x, factor = 2) => x * factor',
  'async (x, factor = 2) => x * factor',
  'async (x, force = false) => (!force ? 2 * x : 0)',
  '(x, fallback = null) => 2 * (fallback ?? x)',
  'async (x, limit = Infinity) => Math.min(2 * x, limit)',
  'async (x, at = Date.now()) => Math.min(2 * x, at)',
  "async (x, factor = 2) => (typeof factor === 'number' ? factor * x : 0)",
  'async (...all) => 2 * [].concat(all).at(-1)',
  '(x, ...callbacks) => callbacks.forEach((done) => setImmediate(() => done(null, 2 * x)))',
  'async (x, factor = Math.sqrt(4)) => x * factor',
  'async (x, { factor = 2 } = {}) => x * factor',
  'async (x, isNegative = false) => (isNegative ? -2 : 2) * x',
  'async (...all) => 2 * all.reduce((a, b) => a + b)',
  '(...all) => 2 * Math.max(...all)',
  '(x) => /* ignores its other arguments */ 2 * x',
  '(x, done) => /* never calls done */ 2 * x',
  '({ double(x, unused = `)`) { return 2 * x; } }).double',
  '(x, done) => setImmediate(done, null, 2 * x)',
  '(x, fertig = () => {}) => setImmediate(() => fertig(null, 2 * x))',
  '(x, done = null) => setImmediate(done, null, 2 * x)',
  '(x, factor = 2, done) => setImmediate(done, null, factor * x)',
  '(x, options = {}, done) => setImmediate(typeof options === "function" ? options : done, null, 2 * x)',
  '(...all) => setImmediate(all.pop(), null, 2 * all[0])',
  '(...all) => ((x, done) => setImmediate(done, null, 2 * x))(...all)',
  '(function (x) { return setImmediate(arguments[1], null, 2 * x); })',
  '((factor, x) => factor * x).bind(null, 2)',
  'async (x, force) => (force ? 0 : 2 * x)',
  'async (x, force) => { const isForced = force || x < 0; return isForced ? 0 : 2 * x; }',
  '(x, then) => [then].forEach((each) => each(null, 2 * x))',
  '(x, then) => (0, then)(null, 2 * x)',
  '(x, callback) => ({ join: (y, done) => done(null, 2 * y) }).join(x, callback)',
  '(x, factor) => x * (factor ?? 2)',
  '(x, factor) => { factor ??= 2; return x * factor; }',
  '(x, options) => { const { factor = 2 } = options ?? {}; return x * factor; }',
  'async (x, limit = null) => Math.min(2 * x, limit ?? 99)',
  'async (x, end) => [2 * x].slice(0, end)[0]',
  'async (x, urgent = false) => { const all = []; all.push({ urgent }); return all[0].urgent || 2 * x; }',
  'async (x, parent = null) => { const all = []; all.push({ parent }); return all[0].parent ?? 2 * x; }',
  '({ add(...items) { this.items.push(...items); return 42 * this.items.length; } }).add',
  '({ add(...all) { this.queue.push(...all); } }).add',
  '({ add(...all) { this.items.push(all); setImmediate(() => this.queue.push(...this.items[0])); } }).add',
  '({ add(x, then) { this.queue.push(x, then); } }).add',
  '({ add(x, then) { this.waiting = { then }; setImmediate(() => this.waiting.then(null, 2 * x)); } }).add',
  '(x, then) => { const finish = then || console.log; finish(null, 2 * x); }',
  '(x, options, then) => { if (!then) then = options; then(null, 2 * x); }',
  'async (x, then) => ((y, done) => done(null, 2 * y))(x, then)',
];

function responseOf(source: string, fields = {}): Promise<unknown> {
  const service = {
    items: [],
    queue: { push: (x: number, done: Reply) => done(null, 2 * x) },
    ...fields,
  };
  return new Promise((resolve) => {
    callUserFunction(runInThisContext(source), service, {
      args: [21],
      reply: (...parts) => resolve(parts),
    });
    setImmediate(() => setImmediate(resolve, 'no response'));
  });
}

describe('a user-defined service method', () => {
  for (const source of [
    '(function (x, done) { this.helper.join(x, done); })',
    '(function (x, ack = () => {}) { return this.helper.set(x, ack); })',
  ]) {
    it(`can pass its callback to a helper that's named like a built-in method: ${source}`, async () => {
      const respond = runInThisContext('(x, reply) => { setImmediate(reply, null, 2 * x); }');
      expect(await responseOf(source, { helper: { join: respond, set: respond } })).to.deep.equal([
        null,
        42,
      ]);
    });
  }

  for (const [source, doubted] of [
    ['(key, ttlMs) => { setTimeout(() => {}, ttlMs); }', 'ttlMs'],
    ['(key, then) => { then(null, key); }', undefined],
    ['(key, done) => { setTimeout(done, 1); }', undefined],
    ['(key, callback) => { store.get(key, callback); }', undefined],
  ] as const) {
    it(`gets ${doubted === undefined ? 'no' : 'a'} warning about its callback: ${source}`, () => {
      expect(doubtfulCallback(runInThisContext(source), 1)).to.equal(doubted);
    });
  }

  it('responds with undefined if it returns nothing and has no callback parameter', async () => {
    expect(await responseOf('(x) => {}')).to.deep.equal([null, undefined]);
  });

  it('isn\'t passed a callback if its service sets "callbacks: false"', async () => {
    expect(await responseOf('(x, y) => Array.of(x, y)', { callbacks: false })).to.deep.equal([
      null,
      [21, undefined],
    ]);
  });

  for (const source of METHODS) {
    it(`responds with its result: ${source}`, async () => {
      expect(await responseOf(source)).to.deep.equal([null, 42]);
    });
  }
});
