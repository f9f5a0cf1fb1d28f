/**
 * When a custom protocol's invariant, `sometimes` condition, or `needs` function hangs or throws, Murmuration stops it
 * and reports its name.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorText } from '../../../pkg/core/errors.ts';
import { run, search } from '../../../pkg/lab/index.ts';
import { findWithTimeLimit } from '../../../pkg/user-code/sandbox/loop-guard.ts';
import { userCodeTimeouts } from '../../../pkg/user-code/sandbox/timeouts.ts';
import { long, quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { useShortUserCodeTimeouts } from '../../support/sim-patience.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe("a custom protocol's checking code", () => {
  const folder = temporaryFolders();

  function experiment(part: string) {
    const file = join(folder(), 'mine.mjs');
    writeFileSync(file, `export default { start: (node) => node.decide(1), ${part} };`);
    return { experiment: 'protocol', protocol: { file }, nodes: { count: 2 } } as const;
  }

  const refusalOfSearch = (part: string): Promise<string> =>
    search(experiment(part), { runs: 2, seed: 1, jobs: 1 }).then(() => 'nothing', errorText);

  it('aborts simulation testing and reports the source line when a "sometimes" condition throws', async () => {
    const refusal = await refusalOfSearch('sometimes: { elected: (run) => run.no.leader }');
    expectMentions(refusal, 'mine.mjs:1', 'sometimes', 'elected', 'run.no');
  });

  describe('under a time limit', () => {
    useShortUserCodeTimeouts();

    it('makes the check inconclusive when an invariant hangs', async () => {
      const endless = experiment('invariants: { endless() { for (;;); } }');
      const { checks } = await run(endless, { engine: 'sim', seed: 1 });
      const found = checks.find(({ name }) => name === 'endless');
      expect(found?.verdict).to.equal('unknown');
      expectMentions(found?.detail ?? '', userCodeTimeouts.stepMs);
    });

    long("doesn't count the time that it takes to build a long run's argument", async () => {
      const chatty = experiment(`
        start: (node) => node.after(1, 'tick'),
        timer(node) {
          for (let i = 0; i < 100; i++) node.emit('tick', { i });
          node.after(1, 'tick');
        },
        checks: { counts: ({ facts }) => facts.length > 0 },
        measures: { ticks: ({ facts }) => facts.length }`);
      const set = { 'protocol.forMs': 6000, 'protocol.twice': false };
      const { checks, warnings } = await run(chatty, { engine: 'sim', seed: 1, set });
      const found = checks.find(({ name }) => name === 'counts');
      expect(found?.verdict, found?.detail).to.equal('pass');
      expect(String(warnings)).not.to.include('ticks');
    });

    it('makes a final check inconclusive when it hangs', async () => {
      const endless = experiment('checks: { endless() { for (;;); } }');
      const { checks } = await run(endless, { engine: 'sim', seed: 1 });
      expect(checks.find(({ name }) => name === 'endless')?.verdict).to.equal('unknown');
    });

    it('aborts simulation testing when a "sometimes" condition hangs', async () => {
      const refusal = await refusalOfSearch('sometimes: { endless() { for (;;); } }');
      // Real workers use the default time limit instead of this suite's shorter one.
      expectMentions(refusal, 'sometimes', 'endless', quickOrLong(userCodeTimeouts.stepMs, 3000));
    });

    it('causes the experiment to be rejected when needs() hangs', async () => {
      const refusal = await refusalOfSearch('needs() { for (;;); }');
      expectMentions(refusal, 'mine.mjs', 'needs', userCodeTimeouts.stepMs);
    });
  });

  it("doesn't time out when many short calls add up to more than the limit", () => {
    const calls = Array.from({ length: 120 }, (_, i) => i);
    const visited: number[] = [];
    findWithTimeLimit(calls, (i) => {
      const until = performance.now() + userCodeTimeouts.stepMs / 100;
      while (performance.now() < until);
      visited.push(i);
    });
    expect(visited).to.deep.equal(calls);
  });
});
