/** The way that a protocol is written doesn't change what its checks see. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';

/** A protocol in which each node runs `step` once, on a timer. */
const stepping = (top: string, step: string, invariant: string, state = '{}'): string => `${top}
  export default {
    state: () => (${state}),
    start: (node) => node.after(1, 'step'),
    timer(node) { ${step}; node.state.isDone = true; node.decide(1); },
    invariants: { holds: ${invariant} },
  };`;

const counter = (write: string): string =>
  `const make = () => { let k = 0, other = 1; return { bump() { ${write}; }, get: () => k }; }; const ids = make();`;

const EVERY = (condition: string): string =>
  `({ nodes }) => nodes.every(({ state }) => ${condition})`;

/**
 * These protocols must get an inconclusive verdict. Checks run in a separate copy of the module, so they can't see the
 * handlers' changes to its variables.
 */
const STALE = {
  'a destructured variable': stepping('let [isLeader] = [false];', 'isLeader = true', '() => !isLeader'),
  'a variable with a non-ASCII name': stepping('let größe = 0;', 'größe = 1', '() => größe === 0'),
  'a shorthand property': stepping('let count = 0;', 'count += 1', '() => ({ count }).count === 0'),
  'a reassigned function': stepping('function isOk() { return true; }', 'isOk = () => false', '() => isOk()'),
  'an object named like a bundler helper (__seen)': stepping('const __seen = [];', '__seen.push(1)', '() => __seen.length === 0'),
  'an object named like a bundler namespace (vote_exports)': stepping('const vote_exports = {};', 'vote_exports.a = 1', '() => !vote_exports.a'),
  'an array element assigned by destructuring': stepping('const TABLE = [0];', '[TABLE[0]] = [1]', '() => TABLE[0] === 0'),
  'a closure variable modified by ++k': stepping(counter('++k'), 'ids.bump()', '() => ids.get() === 0'),
  'a closure variable modified by a destructuring swap': stepping(counter('[k, other] = [other, k]'), 'ids.bump()', '() => ids.get() === 0'),
  "a closure named like a bundler's module initializer (init_ids)": stepping(`${counter('k++')} const init_ids = make();`, 'init_ids.bump()', '() => init_ids.get() === 0'),
  'two closures from one factory, and modifies only the second': stepping(`${counter('k++')} const two = { a: make(), b: make() };`, 'two.b.bump()', '() => two.b.get() === 0'),
  'an inherited private field': stepping('class A { #k = 0; bump() { this.#k++; } get k() { return this.#k; } } class B extends A {} const b = new B();', 'b.bump()', '() => b.k === 0'),
  'a closure variable that a check reads inside try/catch': stepping('const [bump, isZero] = (() => { let k = 0; return [() => k++, () => { try { return k === 0; } catch ({ message }) { return message; } }]; })();', 'bump()', 'isZero'),
  'a getter that throws': stepping('', '', EVERY('state.last > 0'), '{ log: [], get last() { return this.log.at(-1).term; } }'),
}; // prettier-ignore

const CORRECT = {
  'a constant that is NaN': stepping('const NONE = NaN;', '', '() => Number.isNaN(NONE)'),
  'an unread getter that throws': stepping('', '', EVERY('state.log.length === 0'), '{ log: [], get last() { return this.log.at(-1).term; } }'),
  'Array.isArray() on a Set': stepping('', '', EVERY('!Array.isArray(state.seen) && !(state.seen instanceof Array)'), '{ seen: new Set([1]) }'),
  'push() on a Set in an invariant': stepping('', '', EVERY('state.seen.has(1) && state.seen.push(5) && state.seen.has(5)'), '{ seen: new Set([1]) }'),
  'forEach() on a Map as if it were an array of pairs': stepping('', '', EVERY('{ let sum = 0; state.map.forEach(/* ( */ ([k, v]) => (sum += v)); return sum === 2; }'), '{ map: new Map([[1, 2]]) }'),
  'a constant Set that is compared through an alias': stepping('const ALLE = new Set([1]); const same = (a, b) => a === b;', '', EVERY('{ const älle = ALLE; return same(state.peers, älle); }'), '{ peers: ALLE }'),
  'a class with a non-ASCII name': stepping('class Zähler { get n() { return 1; } }', '', EVERY('state.z instanceof Zähler && state.z.n === 1'), '{ z: new Zähler() }'),
  "a stored arrow function that captures \"this\"": stepping('class Count { n = 0; next() { return () => ++this.n; } }', 'node.state.next()', '() => true', '{ next: new Count().next() }'),
}; // prettier-ignore

describe('protocol checking across coding styles', () => {
  const protocolOf = inlineProtocols();

  for (const [expected, cases] of [
    ['unknown', STALE],
    ['pass', CORRECT],
  ] as const) {
    for (const [name, code] of Object.entries(cases)) {
      it(`returns the verdict "${expected}" for a protocol that uses ${name}`, async () => {
        const experiment = protocolOf(code);
        const verdicts = [(await run(experiment)).verdict, explore(experiment).verdict];
        expect(verdicts).to.deep.equal([expected, expected]);
      });
    }
  }

  it("distinguishes states by a closure's variables, even if a top-level function has identical source", () => {
    const code = `let n = 0; const top = () => n;
      const hold = (n) => () => n;
      export default {
        start(node) { node.state.top = top; node.after(1, 'a'); },
        timer(node, name) {
          if (name === 'a') { node.state.get = hold(node.pick([1, 2])); node.after(1, 'b'); }
          else if (node.state.get() === 2) throw new Error('bug');
          else node.decide(1);
        },
      };`;
    // Mark the code as already bundled, because the bundler would otherwise rename the inner `n`.
    const bundle = `// A protocol with all that it imports, bundled by Murmuration.\n${code.replace('export default', 'module.exports =')}`;
    expect(explore(protocolOf(bundle)).verdict).to.equal('fail');
  });

  for (const duration of [
    '10 + 100 * Math.floor(3 * Math.random())',
    '((r) => 100 + 400 * r * (1 - r))(Math.random())',
  ]) {
    it(`doesn't treat the timer duration ${duration} as simple jitter`, () => {
      const code = `export default { start: (node) => node.after(${duration}, 'a'), timer: (node) => node.decide(1) };`;
      expect(explore(protocolOf(code)).verdict).to.equal('unknown');
    });
  }
});
