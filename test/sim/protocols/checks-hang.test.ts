/** Invariants, `sometimes` and `needs` of a user's protocol that hang or throw: they are stopped and named. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorText } from '../../../pkg/core/errors.ts';
import { run, search } from '../../../pkg/lab/index.ts';
import { findWithTimeLimit } from '../../../pkg/user-code/loop-guard.ts';
import { userCodeTimeouts } from '../../../pkg/user-code/timeouts.ts';
import { expectTold } from '../../support/facts.ts';
import { losePatienceSoon } from '../../support/sim-patience.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('what judges a protocol', () => {
  const folder = temporaryFolders();

  function experiment(part: string) {
    const file = join(folder(), 'mine.mjs');
    writeFileSync(file, `export default { start: (node) => node.decide(1), ${part} };`);
    return { experiment: 'protocol', protocol: { file }, nodes: { count: 2 } } as const;
  }

  const refusalOfSearch = (part: string): Promise<string> =>
    search(experiment(part), { runs: 2, seed: 1 }).then(() => 'nothing', errorText);

  it('ends a search with the line of a condition that throws', async () => {
    const refusal = await refusalOfSearch('sometimes: { elected: (run) => run.no.leader }');
    expectTold(refusal, 'mine.mjs:1', 'sometimes', 'elected', 'TypeError');
  });

  describe('and hangs', () => {
    losePatienceSoon();

    it('leaves the verdict open, if it is an invariant', async () => {
      const endless = experiment('invariants: { endless() { for (;;); } }');
      const { checks } = await run(endless, { engine: 'sim', seed: 1 });
      const found = checks.find(({ name }) => name === 'endless');
      expect(found?.verdict).to.equal('unknown');
      expectTold(found?.detail ?? '', userCodeTimeouts.stepMs);
    });

    it('ends a search, if it is a condition', async () => {
      const refusal = await refusalOfSearch('sometimes: { endless() { for (;;); } }');
      // The workers of a search have the usual limit.
      expectTold(refusal, 'sometimes', 'endless', 3000);
    });

    it('refuses the experiment, if it is needs', async () => {
      const refusal = await refusalOfSearch('needs() { for (;;); }');
      expectTold(refusal, 'mine.mjs', 'needs', userCodeTimeouts.stepMs);
    });

    it('is not mistaken for many short calls that exceed the limit together', () => {
      const endsAt = performance.now() + 2 * userCodeTimeouts.stepMs;
      const calls = Array.from({ length: 200 }, (_, i) => i);
      const visited: number[] = [];
      findWithTimeLimit(calls, (i) => {
        const until = endsAt - (calls.length - i) * (userCodeTimeouts.stepMs / 100);
        while (performance.now() < until);
        visited.push(i);
      });
      expect(visited).to.deep.equal(calls);
    });
  });
});
