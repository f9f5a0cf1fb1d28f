/** Runs the two commands at the top of each standard experiment, and compares the results with independent simulations. */
import { spawnSync } from 'node:child_process';
import { readFileSync, readdirSync, symlinkSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { parseSweepJson } from '../../pkg/lab/sweep/report.ts';
import { REPO_ROOT } from '../support/repository.ts';
import { temporaryFolders } from '../support/temporary.ts';
import { longIf } from '../support/effort.ts';

/** Maps each experiment and metric to the expected means (one per sweep combination) and a relative tolerance. */
const EXPECTED: Readonly<
  Record<string, Readonly<Record<string, readonly [readonly number[], number]>>>
> = {
  resilience: { rounds: [[9.2, 9.3, 9.74, 13.5, 9.96, 16.9, 9.98, 20.5], 0.12] },
  'variance-reduction': {
    varianceFactor: [[0.289, 0.476], 0.03],
    averagingError: [[1.6e-11, 2.7e-7], 0.5],
  },
  residue: {
    residue: [[0.175, 0.036, 0.011], 0.08],
    payloadsPerDelivery: [[1.75 / 0.825, 3.3 / 0.964, 4.53 / 0.989], 0.02],
  },
  // For the combinations with crashes, the expected values use a Poisson approximation of the number of nodes that a
  // rumor misses.
  bimodal: { all: [[0.03, 0, 0.65, 0.28, 0.94, 0.79], 0.1] },
  swim: { firstSuspicionMs: [[500, 500, 500], 0.2] },
  'push-sum': { varianceFactor: [[0.432, 0.513, 0.615], 0.03] },
};

describe("the commands in a standard experiment's header comment", () => {
  const folder = temporaryFolders();
  const files = ['examples/papers', 'test/fixtures/papers'].flatMap((base) =>
    readdirSync(join(REPO_ROOT, base))
      .filter((name) => name.endsWith('.yaml'))
      .map((name) => join(REPO_ROOT, base, name)),
  );

  for (const file of files) {
    const name = basename(file, '.yaml');
    longIf(!['push-pull', 'crashes', 'variance-reduction'].includes(name))(
      `run ${name}.yaml and plot its results`,
      () => {
        const cwd = folder();
        for (const part of ['cmd', 'examples', 'test'])
          symlinkSync(join(REPO_ROOT, part), join(cwd, part));
        const commands = readFileSync(file, 'utf8').match(/(?<=^# {3})node .*/gm)!;
        const codes = commands.map((command) => spawnSync(command, { cwd, shell: true }).status);
        // Expect exit code 1 for attacker.yaml, which demonstrates that plain averaging fails under attack.
        expect(codes).to.deep.equal([name === 'attacker' ? 1 : 0, 0]);
        expect(readFileSync(join(cwd, `${name}.svg`), 'utf8')).to.match(/^<svg/);
        for (const [metric, [means, share]] of Object.entries(EXPECTED[name] ?? {})) {
          const { cells } = parseSweepJson(
            readFileSync(join(cwd, 'runs', name, 'sweep.json'), 'utf8'),
          );
          for (const [i, mean] of means.entries())
            expect(cells[i]!.measured[metric]!.mean, metric).to.be.closeTo(mean, share * mean);
        }
      },
    );
  }
});
