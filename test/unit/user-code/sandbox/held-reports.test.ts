import { expect } from 'chai';
import { describe, it } from 'mocha';
import { HeldReports } from '../../../../pkg/user-code/sandbox/held-reports.ts';
import { TimeLimitError, userCodeTimeouts } from '../../../../pkg/user-code/sandbox/timeouts.ts';

/** Reports 1 to 6 in slices of two. The first attempts are stopped by `errors`, just after reporting 3. */
async function reportedDespite(...errors: Error[]) {
  const [reports, seen] = [new HeldReports(), [] as number[]];
  const report = reports.held((item: number) => void seen.push(item));
  const thrown = await reports
    .retryIfSuspended(async () => {
      for (let item = 1; item <= 6; item++) {
        report(item);
        if (item === 3 && errors.length > 0) throw errors.shift()!;
        if (item % 2 === 0) reports.release();
      }
    })
    .catch((error: unknown) => error);
  return { seen, thrown };
}

describe('HeldReports', () => {
  it('reports everything once and in order if the process is suspended', async () => {
    const outcome = await reportedDespite(new TimeLimitError(0), new TimeLimitError(1));
    expect(outcome).to.deep.equal({ seen: [1, 2, 3, 4, 5, 6], thrown: undefined });
  });

  it("doesn't retry code that really hangs, and keeps what it reported", async () => {
    const hang = new TimeLimitError(userCodeTimeouts.stepMs);
    expect(await reportedDespite(hang)).to.deep.equal({ seen: [1, 2, 3], thrown: hang });
  });
});
