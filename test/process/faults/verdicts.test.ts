/** Tests the verdicts of TCP runs with faults. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const fixture = (name: string): string => join(REPO_ROOT, 'test/fixtures/verdicts', `${name}.yaml`);

describe('the verdicts of a TCP run with faults', () => {
  const cases = [
    ['for agreement with a permanently paused node', 'after-the-end-agreement'],
    ['for gossip with a permanently paused node', 'paused-for-good'],
    ['when a restarted node must learn which peers have crashed', 'up'],
  ] as const;
  for (const [title, name] of cases) {
    it(`match the simulated verdicts ${title}`, async () => {
      const [tcp, sim] = [
        await run(fixture(name), { engine: 'tcp' }),
        await run(fixture(name), { engine: 'sim' }),
      ];
      const verdicts = ({ checks }: typeof tcp) =>
        checks
          .filter((check) => check.name !== 'timing')
          .map((check) => `${check.name} ${check.verdict}`);
      expect(verdicts(tcp)).to.deep.equal(verdicts(sim));
      if (tcp.experiment === 'gossip') expect(tcp.measures.rumors?.coverage).to.equal(2 / 3);
    });
  }
});
