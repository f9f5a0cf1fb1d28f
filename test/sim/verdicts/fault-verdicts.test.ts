/** Small experiments with interacting faults, along with their expected verdicts and messages. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Verdict } from '../../../pkg/checkers/check.ts';
import { loadConfig, configOf } from '../../../pkg/config/load.ts';
import { pageOf } from '../../../pkg/lab/report/page.ts';
import { planRun } from '../../../pkg/lab/planner.ts';
import { compareSentences } from '../../random/sentences.ts';
import { long } from '../../support/effort.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { play } from '../../../pkg/lab/play/play.ts';

const load = (name: string, ...sets: string[]) =>
  loadConfig({
    file: join(REPO_ROOT, 'test/fixtures/verdicts', `${name}.yaml`),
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
  /** Details that the summary or the named check must mention. */
  readonly tells?: readonly [where: string, ...facts: Mention[]];
  /** A pattern that must not appear in any message or caption. */
  readonly never?: RegExp;
}

const schedule = (...entries: string[]) => [
  `faults.schedule=[${entries.map((entry) => `{${entry}}`).join(', ')}]`,
];

// prettier-ignore
const CASES: readonly Case[] = [
  { title: 'fails on a missed deadline even if a 0 ms delay fault starts later', file: 'deadline-later-fault', verdict: 'fail', tells: ['termination', 'n1', 100, 201] },
  { title: 'fails on a late response even if the node crashes later', file: 'deadline-later-fault', sets: ['protocol.f=1', ...schedule('fault: crash, nodes: [n1], atMs: 4000')], verdict: 'fail' },
  { title: 'fails on a late response even if a permanent partition starts later', file: 'deadline-later-fault', sets: schedule('fault: partition, nodes: [n2], atMs: 4000'), verdict: 'fail' },
  { title: 'fails on a late response even if an uninvolved node is paused', file: 'deadline-later-fault', sets: schedule('fault: pause, nodes: [n3], atMs: 50, forMs: 9000'), verdict: 'fail' },
  { title: "measures a request's deadline from the end of a pause that delayed the request", file: 'deadline-later-fault', sets: ['protocol.answerMs=250', ...schedule('fault: pause, nodes: [n2], atMs: 50, forMs: 900')], verdict: 'pass', tells: ['termination', 'faults'] },
  { title: 'treats back-to-back pauses as a single outage', file: 'chained-pauses', verdict: 'fail', tells: ['detection', 'n3'] },
  { title: 'treats a node as still paused after a shorter, nested pause ends', file: 'overlapping-pauses', verdict: 'fail', tells: ['detection', 'n2', 1340] },
  { title: 'fails on false accusations when the only partition dropped no messages', file: 'partition-excuses-all', verdict: 'fail', tells: ['summary', 12] },
  { title: 'is inconclusive about agreement when a node is paused permanently', file: 'pause-for-good', verdict: 'unknown', tells: ['summary', 'n4'], never: /maxRounds/ },
  { title: 'accounts for the combined rate of simultaneous loss faults', file: 'losses-add-up', verdict: 'unknown', never: /was responsive|being reachable/ },
  { title: 'accounts for a long delay fault after a shorter, overlapping one ends', file: 'overlapping-delays', verdict: 'unknown' },
  { title: 'accounts for heavy loss after a lighter, overlapping loss fault ends', file: 'overlapping-delays', sets: schedule('fault: loss, nodes: [n5], atMs: 1000, forMs: 12000, share: 0.9', 'fault: loss, nodes: [n5], atMs: 1100, forMs: 100, share: 0.01'), verdict: 'unknown' },
  { title: 'fails on late failure detection despite a 0 ms delay fault', file: 'empty-fault-excuses', verdict: 'fail' },
  { title: 'fails when failure detection is a second late and a delay fault adds only 1 ms', file: 'empty-fault-excuses', sets: schedule('fault: pause, nodes: [n3], atMs: 1000, forMs: 5000', 'fault: delay, atMs: 0, ms: 1'), verdict: 'fail' },
  { title: "doesn't count a decision after the end of the run", file: 'after-the-end-agreement', verdict: 'unknown', tells: ['summary', 3, 4] },
  { title: "doesn't count a rumor delivery after the end of the run", file: 'after-the-end-rumor', verdict: 'pass', tells: ['summary', 7, 8, 4] },
  { title: "doesn't count a rumor delivery after the end of the run on a line topology", file: 'paused-for-good', verdict: 'pass', tells: ['summary', 2, 3] },
  { title: 'is inconclusive about broadcast if one node never responded to a read', file: 'broadcast-silent-node', verdict: 'unknown', tells: ['nothing-lost', 'n2'] },
  { title: 'allows for rounding error in the proven bound', file: 'bound-rounding', verdict: 'pass' },
  { title: "accounts for the initial round of \"stop: local\" when it applies the proven bound", file: 'bound-stop-local', verdict: 'pass' },
  { title: "doesn't claim that all values are within epsilon when a crashed node's value isn't", file: 'close-enough', verdict: 'pass', never: /all values are within epsilon/ },
  { title: 'includes halted nodes in the spread', file: 'spread-zero', verdict: 'pass' },
  { title: 'has exact message counts after a restart', file: 'message-counts', verdict: 'pass', tells: ['accounting', 'lost to crashes'], never: /lower bound/ },
  { title: "doesn't describe diverging estimates as converging", file: 'close-to-the-mean', verdict: 'unknown', never: /converge to the mean|reduces/ },
  { title: "gives both the true mean and the nodes' estimate in the summary", file: 'mean-of-the-inputs', verdict: 'pass', tells: ['summary', 17.875, 6.14] },
  { title: 'reports partial coverage when a rumor is cut off', file: 'reached-all', verdict: 'pass', tells: ['summary', 1, 10] },
  { title: 'counts only live nodes toward coverage', file: 'coverage-counts-dead', verdict: 'pass', tells: ['summary', 0, 3], never: /rumor reached every/ },
  { title: "fails the detection check without printing \"Infinity\" when an observer misses its deadline and then crashes", file: 'died-after-deadline', verdict: 'fail', never: /Infinity/ },
  { title: 'says in its summary how many nodes detected a failure', file: 'all-noticed', verdict: 'pass', tells: ['summary', 4, 5] },
  { title: "doesn't describe a responsive node as unreachable", file: 'could-not-reach', verdict: 'fail', never: /couldn't reach/ },
  { title: "doesn't claim that nodes on opposite sides of a partition saw each other as alive", file: 'reunion', verdict: 'pass', never: /running nodes? saw each other as alive/ },
  { title: "doesn't describe any node as reachable when every edge is cut", file: 'all-cut', verdict: 'unknown', never: /being reachable/ },
  { title: "doesn't say that values disappeared if they never arrived", file: 'broadcast-disappeared', verdict: 'fail', tells: ['nothing-lost', 17], never: /disappeared|went missing|reached all/ },
  { title: 'says that broadcast latencies are measured by reads', file: 'broadcast-times', verdict: 'pass', tells: ['summary', 'reads'] },
  { title: 'omits the theoretical prediction when nodes stop early', file: 'theory-ignores-limit', verdict: 'pass', never: /Theory predicts|is expected to reach/ },
  { title: 'reports the validity margin when values leave the range of the inputs', file: 'validity-margin', verdict: 'pass', tells: ['validity', 0.34, '2/3'] },
  { title: "doesn't describe a node with omission faults as Byzantine", file: 'omission', verdict: 'pass', tells: ['summary', 'All 5'], never: /(?:was|were|showed|used a) Byzantine|\(Byzantine\)/ },
  { title: 'claims no proven bound outside the fault model', file: 'outside-the-model', verdict: 'pass', never: /(?:guarantees|proven bound:) \d/ },
  { title: "doesn't count Byzantine nodes as undecided", file: 'nothing-changes', verdict: 'fail', never: /7 nodes|nothing changes/ },
  { title: 'says in its summary how many requests were lost', file: 'all-requests', verdict: 'pass', tells: ['summary', 2, 3, 1] },
  { title: 'preserves the capitalization of node IDs', file: 'name-capitalized', verdict: 'pass', tells: ['summary', 'beta'] },
  { title: "doesn't treat tiny vector inputs as already converged", file: 'tiny-points', verdict: 'pass', never: /After 0 rounds/ },
  { title: 'tolerates requests that are lost in a restart, even with clock drift', file: 'drift-restart', verdict: 'pass' },
  { title: "doesn't count messages as lost when a pause outlasts the run", file: 'pause-at-end', verdict: 'pass' },
  { title: 'is inconclusive when the protocol rejects the only read by responding with false', file: 'read-refused', verdict: 'unknown' },
  { title: 'shows that a restarted node learns which peers have crashed', file: 'up', verdict: 'pass' },
];

describe("a run's result", () => {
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
      expectMentions(where === 'summary' ? (result.summary ?? '') : check(where).detail, ...facts);
    });
  }

  it('reports the same number of lost broadcast values regardless of which node is read last', async () => {
    for (const node of ['n1', 'n5']) {
      const { result } = await run('broadcast-disappeared', `faults.schedule[0].nodes=[${node}]`);
      expect(result.experiment === 'broadcast' && result.measures).to.include({
        stable: 0,
        lost: 17,
      });
    }
  });

  it('reports the same round timing whether the trace records totals or per-node events', async () => {
    for (const level of ['sums', 'facts']) {
      const { result } = await run('counted-one-round-late', `trace.level=${level}`);
      const rumors = result.experiment === 'gossip' ? result.measures.rumors : undefined;
      expect(rumors?.lastDeliveryMs?.max, level).to.be.closeTo(100, 2);
      expect(result.timing.runMs, level).to.be.closeTo(100, 2);
    }
  });

  it('marks the crash-budget check as skipped when the budget is exceeded', async () => {
    expect((await run('over-budget')).check('crash-budget').skipped).to.equal(true);
  });

  long(
    'has a verdict in the playground even if there are too many messages to display',
    async () => {
      const clocks = { f: 3, rounds: 100, offsetsMs: { uniform: { min: 0, max: 10 } } };
      const config = configOf(
        { experiment: 'clocks', engine: 'sim', nodes: { count: 46 }, clocks },
        { folder: '.' },
      );
      const { crowded, result } = await play(config, { seed: 1 });
      expect([crowded, result.verdict]).to.deep.equal([true, 'pass']);
    },
  );

  it("is a configuration error when a cut names an edge that isn't in the graph", () => {
    expect(() => load('no-such-edge')).to.throw(/no edge between n1 and n5/);
  });
});
