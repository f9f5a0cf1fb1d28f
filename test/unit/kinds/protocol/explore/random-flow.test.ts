import { expect } from 'chai';
import { transformSync } from 'esbuild';
import { describe, it } from 'mocha';
import { usesRandomOnlyForTimers } from '../../../../../pkg/kinds/protocol/explore/random-flow.ts';

/** A module with this start handler, formatted as in a bundle. */
function moduleWith(handler: string, helpers = ''): string {
  return transformSync(`${helpers}\nvar protocol = { start(node) { ${handler} } };`).code;
}

const JITTER = [
  [`node.after(100 + 50 * Math.random(), 'random')`],
  [`if (node.state.isIdle) node.after(Math.floor(9 * node.random()), 'a')`],
  [`const ms = 150 * Math.random(); const total = ms + 150; node.after(total, 'ms'); node.state.ms = 1`],
  [`node.after(2 ** node.state.attempts++ + Math.random(), 'a')`],
  [`node.after(base(node) + Math.random(), 'a')`, `const base = (node) => node.settings.ms;`],
  [`node.after(between(1, 9), 'a')`, `function between(a, b) { return a + (b - a) * Math.random(); }`],
  [`node.after(retryMs(), 'a')`, `const backoff = (ms) => () => ms * Math.random(); const retryMs = backoff(9);`],
  [`node.after(clock.timeout(), 'a')`, `class Clock { timeout() { return 9 * Math.random(); } }`],
]; // prettier-ignore

const MORE_THAN_JITTER = [
  [`const slot = Math.floor(10 * Math.random()); node.after(slot, 'a'); if (slot === 4) node.decide()`],
  [`const ms = 9 * Math.random(); node.after(ms, ms === 4 ? 'a' : 'b')`],
  [`const ms = 9 * Math.random(); node.after(ms, 'a'); node.broadcast({ ms })`],
  [`const ms = 9 * Math.random(); node.after(ms, 'a'); node.emit('drew', \`\${ms > 8.99}\`)`],
  [`node.after((node.state.ms = 9 * Math.random()), 'a')`],
  [`node.after(Math.random() < 0.01 ? node.state.rare++ : 9, 'a')`],
  [`node.after(Math.random() < 0.01 ? mark(node) : 9, 'a')`],
  [`node.after(mark(node, Math.random()), 'a')`],
  [`node.after(draw(), 'a'); node.state.isRare = draw() < 0.01`, `function draw() { return Math.random(); }`],
  [`const { random: draw } = Math; node.state.isRare = draw() < 0.01`],
  [`node.peers.filter(() => { return Math.random() < 0.01; }).forEach(mark)`],
]; // prettier-ignore

describe('the flow of random floats', () => {
  for (const [handler = '', helpers] of JITTER) {
    it(`ends in a timer's length in: ${handler}`, () => {
      expect(usesRandomOnlyForTimers(moduleWith(handler, helpers))).to.equal(true);
    });
  }

  for (const [handler = '', helpers] of MORE_THAN_JITTER) {
    it(`may go further in: ${handler}`, () => {
      expect(usesRandomOnlyForTimers(moduleWith(handler, helpers))).to.equal(false);
    });
  }
});
