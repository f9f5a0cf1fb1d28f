import { Script } from 'node:vm';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { currentCalls, RandomFlow } from '../../../../../pkg/kinds/protocol/explore/random-flow.ts';
import { Syntax } from '../../../../../pkg/syntax/syntax.ts';
import { BUNDLE_NAME } from '../../../../../pkg/user-code/sandbox/source-positions.ts';

/** Runs a handler and returns whether every random float that it generates is used only as timer jitter. */
function isJitter(handler: string, helpers = ''): boolean {
  const code = `// The bundle's header\nconst mark = () => 1; ${helpers}\n((node) => { ${handler} })(NODE);`;
  const stacks: string[] = [];
  const random = (): number => stacks.push(currentCalls()) / 10;
  const state = { isIdle: true, attempts: 0 };
  const actions = { after() {}, decide() {}, broadcast() {}, emit() {} };
  new Script(code, { filename: BUNDLE_NAME }).runInNewContext({
    Math: Object.create(Math, { random: { value: random } }),
    NODE: { ...actions, random, state, settings: { ms: 1 }, peers: ['n2'] },
  });
  expect(stacks).not.to.deep.equal([]);
  const flow = new RandomFlow(new Syntax(code));
  return stacks.every((stack) => flow.isOnlyJitter(stack));
}

const JITTER = [
  [`node.after(100 + 50 * Math.random(), 'random')`],
  [`node.after(\n100 + 50 * Math['random'](), /* random */\n'a',\n)`],
  [`if (node.state.isIdle) node.after(Math.floor(9 * node.random()), 'a')`],
  [`const ms = 150 * Math.random(); const total = ms + 150; node.after(total, 'ms'); node.state.ms = 1`],
  [`let délai = 100; délai += 50 * Math.random(); node.after(délai | 0, 'a')`],
  [`const [ms] = [9 * Math.random()], { total } = { total: ms + 1 }; node.after(total, 'a')`],
  [`const { after: later, random } = node; later(floor(9 * random()), 'a')`, `const { floor } = Math;`],
  [`node.after(2 ** node.state.attempts++ + Math.random(), 'a')`],
  [`node.after(node.settings.none ?? 9 * Math.random(), 'a')`],
  [`node.after(base(node) + Math.random(), 'a')`, `const base = (node) => node.settings.ms;`],
  [`node.after(between(1, 9), 'a')`, `function between(a, b) { return a + (b - a) * Math.random(); }`],
  [`node.after(retryMs(), 'a')`, `const backoff = (ms) => () => ms * Math.random(); const retryMs = backoff(9);`],
  [`node.after(new Clock().timeout(), 'a')`, `class Clock { timeout() { return 9 * Math.random(); } }`],
  [`arm(node, 9 * Math.random())`, `const arm = (node, ms) => node.after(ms, 'a');`],
  [`arm(node)`, `function arm(node, ms = 9 * Math.random()) { node.after(ms, 'a'); }`],
  [`node.after(9 * Math.random(), 'a')`, `const unused = () => Math.random() < 0.5; const span = { after: 1 };`],
]; // prettier-ignore

const MORE_THAN_JITTER = [
  [`const slot = Math.floor(10 * Math.random()); node.after(slot, 'a'); if (slot === 4) node.decide()`],
  [`const ms = 9 * Math.random(); node.after(ms, ms === 4 ? 'a' : 'b')`],
  [`const ms = 9 * Math.random(); node.after(ms, 'a'); node.broadcast({ ms })`],
  [`const ms = 9 * Math.random(); node.after(ms, 'a'); node.emit('drew', \`\${ms > 8.99}\`)`],
  [`node.after((node.state.ms = 9 * Math.random()), 'a')`],
  [`node.after(Math.random() < 0.01 ? node.state.rare++ : 9, 'a')`],
  [`node.after(Math.floor(100 * Math.random()) || mark(node), 'a')`],
  [`node.after(100 + (Math.floor(1000 * Math.random()) % 150), 'a')`],
  [`node.after([1, 2, 3][Math.floor(3 * Math.random())], 'a')`],
  [`node.after(mark(node, Math.random()), 'a')`],
  [`node.after(last = 9 * Math.random(), 'a')`, `let last;`],
  [`node.after(rare(Math.random()), 'a')`, `function rare(r) { return arguments[0] < 0.01 ? 99 : r; }`],
  [`node.after(Math.floor(Math.random()), 'a')`, `const Math = { random: NODE.random, floor: (r) => (r < 0.01 ? 99 : r) };`],
  [`clock.after(9 * Math.random())`, `const clock = { after(ms) { if (ms < 0.01) mark(); } };`],
  [`node.after(draw(), 'a'); node.state.isRare = draw() < 0.01`, `function draw() { return Math.random(); }`],
  [`const { random: draw } = Math; node.state.isRare = draw() < 0.01`],
  [`node.after(+node.peers.some(() => Math.floor(100 * Math.random())), 'a')`],
]; // prettier-ignore

describe('RandomFlow', () => {
  for (const [handler = '', helpers] of JITTER) {
    it(`finds that randomness affects only a timer's delay in: ${handler}`, () => {
      expect(isJitter(handler, helpers)).to.equal(true);
    });
  }

  for (const [handler = '', helpers] of MORE_THAN_JITTER) {
    it(`finds that randomness may affect more than a timer's delay in: ${handler}`, () => {
      expect(isJitter(handler, helpers)).to.equal(false);
    });
  }
});
