/** Compares two builds' verdicts over TCP. A verdict that becomes `unknown` isn't wrong, but it's still a regression. */
import { spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { basename, join } from 'node:path';
import { REPO_ROOT, filesBelow } from '../support/repository.ts';

interface Verdicts {
  readonly verdict: string;
  readonly checks: readonly { readonly name: string; readonly verdict: string }[];
}

interface TcpCase {
  readonly example: string;
  /** How long each node stalls in every turn of its event loop. */
  readonly lagMs: number;
}

const EXAMPLES = 'examples/protocol';
const BUSY = `--require=${JSON.stringify(join(REPO_ROOT, 'test/fixtures/lag/busy.cjs'))}`;
const TIMEOUT_MS = 600_000;

export const TCP_CASES: readonly TcpCase[] = filesBelow(EXAMPLES)
  .filter((path) => path.endsWith('.yaml'))
  .flatMap((path) => [0, 20].map((lagMs) => ({ example: basename(path), lagMs })));

/** Runs an example with both builds, and rechecks the old build's run with the new build. */
export function compareOverTcp(
  { example, lagMs }: TcpCase,
  [base, next]: readonly [string, string],
  scratch: string,
): readonly string[] {
  const run = (checkout: string, name: string): Verdicts => {
    const folder = join(scratch, name);
    cpSync(join(REPO_ROOT, EXAMPLES), folder, { recursive: true });
    cpSync(join(checkout, EXAMPLES, 'murmuration.py'), join(folder, 'murmuration.py'));
    const args = ['run', '--config', example, '--engine', 'tcp', '--seed', '3', '--out', 'run'];
    return verdictsOf(checkout, args, folder, lagMs);
  };
  const [before, after] = [run(base, 'old'), run(next, 'new')];
  const changes = changedVerdicts(before, after);
  if (before.checks.length === 0) return changes;
  const rechecked = verdictsOf(next, ['report', 'run', '--check'], join(scratch, 'old'));
  return [...changes, ...changedVerdicts(before, rechecked).map((line) => `${line} (rechecked)`)];
}

/** Describes each change, and starts it with `LOST` if there's no longer a pass or a failure. */
export function changedVerdicts(before: Verdicts, after: Verdicts): readonly string[] {
  const now = byName(after);
  return [...byName(before)].flatMap(([name, old]) => {
    const verdict = now.get(name) ?? 'missing';
    const label = isDefinite(old) && !isDefinite(verdict) ? 'LOST ' : '';
    return verdict === old ? [] : `${label}${name}: ${old} -> ${verdict}`;
  });
}

const isDefinite = (verdict: string): boolean => verdict === 'pass' || verdict === 'fail';

/** Leaves out `timing`, which only appears in late runs. */
function byName({ verdict, checks }: Verdicts): ReadonlyMap<string, string> {
  const all = [{ name: 'the run', verdict }, ...checks.filter(({ name }) => name !== 'timing')];
  return new Map(all.map((check) => [check.name, check.verdict]));
}

function verdictsOf(checkout: string, args: readonly string[], cwd: string, lagMs = 0): Verdicts {
  const env = { ...process.env, ...(lagMs > 0 && { NODE_OPTIONS: BUSY, LAG_MS: `${lagMs}` }) };
  const { stdout, stderr } = spawnSync(
    process.execPath,
    [join(checkout, 'cmd/murmuration.js'), ...args, '--json'],
    { cwd, env, encoding: 'utf8', timeout: TIMEOUT_MS, maxBuffer: Infinity },
  );
  // The error includes the build's folder, so that the same error in both builds doesn't count as a match.
  return stdout === ''
    ? { verdict: `error in ${basename(checkout)} (${stderr.trim().split('\n')[0]})`, checks: [] }
    : JSON.parse(stdout);
}
