/** Small experiments in which faults meet, with the verdicts and the sentences that they must get. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Verdict } from '../../../pkg/checkers/check.ts';
import { loadConfig, configOf } from '../../../pkg/config/load.ts';
import { pageOf } from '../../../pkg/lab/page.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { compareSentences } from '../../random/sentences.ts';
import { expectTold, type Fact } from '../../support/facts.ts';
import { TOP } from '../../support/repository.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { play } from '../../../pkg/lab/play/play.ts';

const load = (name: string, ...sets: string[]) =>
  loadConfig({
    file: join(TOP, 'test/fixtures/verdicts', `${name}.yaml`),
    overrides: { sets: ['engine=sim', ...sets] },
  });

async function run(name: string, ...sets: string[]) {
  const config = load(name, ...sets);
  const seed = config.seed ?? 11;
  const { result, records } = await simulateResult(config, seed);
  const { figures } = pageOf(result, planRun(config, seed).setup.plan, records);
  const check = (wanted: string) => result.checks.find((finding) => finding.name === wanted)!;
  const texts = [
    result.summary,
    result.cause,
    ...result.checks.map(({ detail }) => detail),
    ...figures.flatMap(({ title, caption }) => [title, caption]),
  ];
  return { result, figures, check, text: texts.join('\n') };
}

interface Case {
  readonly title: string;
  readonly file: string;
  readonly sets?: readonly string[];
  readonly verdict: Verdict;
  /** What the headline or a check must tell. */
  readonly tells?: readonly [where: string, ...facts: Fact[]];
  /** What no sentence may say. */
  readonly never?: RegExp;
}

const schedule = (...entries: string[]) => [
  `faults.schedule=[${entries.map((entry) => `{${entry}}`).join(', ')}]`,
];

// prettier-ignore
const CASES: readonly Case[] = [
  { title: 'a later delay of 0 ms does not excuse a missed deadline', file: 'deadline-later-fault', verdict: 'fail', tells: ['termination', 'n1', 100, 201] },
  { title: 'a later crash of its node does not excuse a late answer', file: 'deadline-later-fault', sets: ['protocol.f=1', ...schedule('fault: crash, nodes: [n1], atMs: 4000')], verdict: 'fail' },
  { title: 'a later partition for good does not excuse a late answer', file: 'deadline-later-fault', sets: schedule('fault: partition, nodes: [n2], atMs: 4000'), verdict: 'fail' },
  { title: 'a pause of a node that has nothing to do does not excuse a late answer', file: 'deadline-later-fault', sets: schedule('fault: pause, nodes: [n3], atMs: 50, forMs: 9000'), verdict: 'fail' },
  { title: 'a pause that holds a request back restarts its deadline', file: 'deadline-later-fault', sets: ['protocol.answerMs=250', ...schedule('fault: pause, nodes: [n2], atMs: 50, forMs: 900')], verdict: 'pass', tells: ['termination', 'faults'] },
  { title: 'chained pauses are one absence', file: 'chained-pauses', verdict: 'fail', tells: ['detection', 'n3'] },
  { title: 'a pause inside a pause does not end it', file: 'overlapping-pauses', verdict: 'fail', tells: ['detection', 'n2', 1330] },
  { title: 'a partition that drops nothing explains no accusation', file: 'partition-excuses-all', verdict: 'fail', tells: ['summary', 12] },
  { title: 'a node that is paused for good makes agreement unknown', file: 'pause-for-good', verdict: 'unknown', tells: ['summary', 'n4'], never: /maxRounds/ },
  { title: 'losses at the same time add up', file: 'losses-add-up', verdict: 'unknown', never: /was responsive|being reachable/ },
  { title: 'a short delay does not end a long one', file: 'overlapping-delays', verdict: 'unknown' },
  { title: 'a slight loss does not end a heavy one', file: 'overlapping-delays', sets: schedule('fault: loss, nodes: [n5], atMs: 1000, forMs: 12000, share: 0.9', 'fault: loss, nodes: [n5], atMs: 1100, forMs: 100, share: 0.01'), verdict: 'unknown' },
  { title: 'a delay of 0 ms does not excuse late detection', file: 'empty-fault-excuses', verdict: 'fail' },
  { title: 'a delay of 1 ms does not excuse detection that is a second late', file: 'empty-fault-excuses', sets: schedule('fault: pause, nodes: [n3], atMs: 1000, forMs: 5000', 'fault: delay, atMs: 0, ms: 1'), verdict: 'fail' },
  { title: 'a node does not decide after the end', file: 'after-the-end-agreement', verdict: 'unknown', tells: ['summary', 3, 4] },
  { title: 'a node does not hear a rumor after the end', file: 'after-the-end-rumor', verdict: 'pass', tells: ['summary', 7, 8, 4] },
  { title: 'a node on a line does not hear a rumor after the end', file: 'paused-for-good', verdict: 'pass', tells: ['summary', 2, 3] },
  { title: 'broadcast does not pass with a node that was never read', file: 'broadcast-silent-node', verdict: 'unknown', tells: ['nothing-lost', 'n2'] },
  { title: 'the bound allows for rounding', file: 'bound-rounding', verdict: 'pass' },
  { title: 'the bound allows for the first round of stop: local', file: 'bound-stop-local', verdict: 'pass' },
  { title: 'a title does not call the values of crashed nodes close', file: 'close-enough', verdict: 'pass', never: /all values are within epsilon/ },
  { title: 'the spread includes nodes that have halted', file: 'spread-zero', verdict: 'pass' },
  { title: 'message counts after a restart are exact', file: 'message-counts', verdict: 'pass', tells: ['accounting', 'lost to crashes'], never: /lower bound/ },
  { title: 'estimates that drift apart are not called close', file: 'close-to-the-mean', verdict: 'unknown', never: /converge to the mean|reduces/ },
  { title: 'the headline has the true mean, and the value of the nodes', file: 'mean-of-the-inputs', verdict: 'pass', tells: ['summary', 17.875, 6.14] },
  { title: 'a rumor that is cut off does not reach all', file: 'reached-all', verdict: 'pass', tells: ['summary', 1, 10] },
  { title: 'coverage counts living nodes only', file: 'coverage-counts-dead', verdict: 'pass', tells: ['summary', 0, 3], never: /rumor reached every/ },
  { title: 'a node that died after its deadline has not noticed', file: 'died-after-deadline', verdict: 'fail', never: /Infinity/ },
  { title: 'the headline counts the nodes that noticed', file: 'all-noticed', verdict: 'pass', tells: ['summary', 4, 5] },
  { title: 'a node that could answer is not called unreachable', file: 'could-not-reach', verdict: 'fail', never: /couldn't reach/ },
  { title: 'the sides of a partition do not see each other', file: 'reunion', verdict: 'pass', never: /running nodes? saw each other as alive/ },
  { title: 'with all edges cut, no node can be reached', file: 'all-cut', verdict: 'unknown', never: /being reachable/ },
  { title: 'values that never arrived have not disappeared', file: 'broadcast-disappeared', verdict: 'fail', tells: ['nothing-lost', 17], never: /disappeared|went missing|reached all/ },
  { title: 'the times of broadcast are those of reads', file: 'broadcast-times', verdict: 'pass', tells: ['summary', 'reads'] },
  { title: 'theory expects nothing of nodes that stop early', file: 'theory-ignores-limit', verdict: 'pass', never: /Theory predicts|is expected to reach/ },
  { title: 'values outside the inputs are not called inside', file: 'validity-margin', verdict: 'pass', tells: ['validity', 0.34, '2/3'] },
  { title: 'a node that omits messages does not lie', file: 'omission', verdict: 'pass', tells: ['summary', 'All 5'], never: /(?:was|were|showed|used a) Byzantine|\(Byzantine\)/ },
  { title: 'theory guarantees no number outside the model', file: 'outside-the-model', verdict: 'pass', never: /(?:guarantees|proven bound:) \d/ },
  { title: 'liars are not among the undecided', file: 'nothing-changes', verdict: 'fail', never: /7 nodes|nothing changes/ },
  { title: 'lost requests are counted', file: 'all-requests', verdict: 'pass', tells: ['summary', 2, 3, 1] },
  { title: 'an id keeps its spelling', file: 'name-capitalized', verdict: 'pass', tells: ['summary', 'beta'] },
  { title: 'tiny points are not close from the start', file: 'tiny-points', verdict: 'pass', never: /After 0 rounds/ },
  { title: 'restarts lose requests under clock drift too', file: 'drift-restart', verdict: 'pass' },
  { title: 'a pause that outlasts the run loses no message', file: 'pause-at-end', verdict: 'pass' },
  { title: 'a read that is answered with false was not done', file: 'read-refused', verdict: 'unknown' },
  { title: 'a restarted node learns who is dead', file: 'up', verdict: 'pass' },
];

describe('verdicts and sentences under faults', () => {
  for (const { title, file, sets = [], verdict, tells, never } of CASES) {
    it(title, async () => {
      const { result, figures, check, text } = await run(file, ...sets);
      expect(result.verdict, text).to.equal(verdict);
      compareSentences(result, figures, (relation, holds, seen) => {
        expect(holds, `${relation}: ${JSON.stringify(seen)}`).to.equal(true);
      });
      if (never !== undefined) expect(text).to.not.match(never);
      if (tells === undefined) return;
      const [where, ...facts] = tells;
      expectTold(where === 'summary' ? (result.summary ?? '') : check(where).detail, ...facts);
    });
  }

  it('counts the same lost values whichever node is read last', async () => {
    for (const node of ['n1', 'n5']) {
      const { result } = await run('broadcast-disappeared', `faults.schedule[0].nodes=[${node}]`);
      expect(result.experiment === 'broadcast' && result.measures).to.include({
        stable: 0,
        lost: 17,
      });
    }
  });

  it('gives a round of counted nodes the same time as a round of single ones', async () => {
    for (const level of ['sums', 'facts']) {
      const { result } = await run('counted-one-round-late', `trace.level=${level}`);
      const rumors = result.experiment === 'gossip' ? result.measures.rumors : undefined;
      expect(rumors?.lastDeliveryMs?.max, level).to.be.closeTo(100, 2);
      expect(result.timing.runMs, level).to.be.closeTo(100, 2);
    }
  });

  it('gives no tick to a budget that is exceeded', async () => {
    expect((await run('over-budget')).check('crash-budget').skipped).to.equal(true);
  });

  it('judges a run in the playground that has too many messages to show', async () => {
    const clocks = { f: 3, rounds: 100, offsetsMs: { uniform: { min: 0, max: 10 } } };
    const config = configOf(
      { experiment: 'clocks', engine: 'sim', nodes: { count: 46 }, clocks },
      { folder: '.' },
    );
    const { crowded, result } = await play(config, { seed: 1 });
    expect([crowded, result.verdict]).to.deep.equal([true, 'pass']);
  });

  it('refuses to cut an edge that the graph lacks', () => {
    expect(() => load('no-such-edge')).to.throw(/no edge between n1 and n5/);
  });
});
