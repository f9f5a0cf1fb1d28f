import { runInThisContext } from 'node:vm';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { callUserFunction } from '../../../pkg/services/user-functions.ts';

/** Each method responds with 42 to the arguments `[21]`. */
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
];

describe("a user's method", () => {
  for (const source of METHODS) {
    it(`responds with its result: ${source}`, async () => {
      const response = await new Promise((resolve) => {
        const reply = (...parts: unknown[]) => resolve(parts);
        callUserFunction(runInThisContext(source), undefined, { args: [21], reply });
        setImmediate(() => setImmediate(resolve, 'no response'));
      });
      expect(response).to.deep.equal([null, 42]);
    });
  }
});
