/** Checks that a result's messages and figure titles are consistent with its data. */
import { numberOf } from '../../pkg/core/rounding.ts';
import type { Result } from '../../pkg/experiment/experiment.ts';
import type { Figure } from '../../pkg/report/page.ts';

type Demand = (relation: string, holds: boolean, seen: unknown) => void;

/** Asserts a condition on every message that matches `pattern`. `holds` receives the captured numbers. */
type Says = (name: string, pattern: RegExp, holds: (...numbers: number[]) => boolean) => void;

/**
 * Detects an accidentally empty list of node names, which prints as "no node". Messages that use the phrase on purpose
 * don't match.
 */
export const EMPTY_NAMES =
  /\bno node\b(?! (?:in|had started|started|could learn|finished|survived|was wrongly|was down|was available|decided|came back)\b)/;

export function compareSentences(result: Result, figures: readonly Figure[], demand: Demand): void {
  const { summary = '', cause, checks, traffic, verdict, cutShort } = result;
  const texts = [
    summary,
    cause,
    'why' in result ? (result.why ?? '') : '',
    ...checks.flatMap(({ detail, more = '' }) => [detail, more]),
    ...figures.flatMap(({ title, caption }) => [title, caption]),
  ];
  const says: Says = (name, pattern, holds) => {
    for (const text of texts) {
      const numbers = pattern
        .exec(text)
        ?.slice(1)
        .map((digits) => Number(digits.replaceAll(',', '')));
      if (numbers !== undefined) demand(`says: ${name}`, holds(...numbers), text);
    }
  };
  const odd = texts.find(
    (text) =>
      /NaN|undefined|Infinity|\bnull\b|^ | {2}|\b[Aa]ll 0 /.test(text) || EMPTY_NAMES.test(text),
  );
  demand('says: no NaN, null or empty name', odd === undefined, odd);
  const { sent, received, lostToCrash, lostToSevered, droppedByFault } = traffic;
  const isBalanced = sent === received + lostToCrash + lostToSevered + droppedByFault;
  demand('sent = received + lost', cutShort === true || isBalanced, traffic);
  says(
    'as many messages as were sent',
    /^([\d,]+) messages?(?:, including \d+ dropped|$)/,
    (count) => count === sent,
  );
  says(
    'within the guarantee',
    /(?:slowest round left|Each round cut the spread to) ([\d.]+)%.*proven bound: ([\d.]+)%/,
    (left, limit) => left <= limit,
  );
  says(
    'beyond theory only without a pass',
    /^In round \d+, the spread exceeds the proven bound$|exceeded the proven bound in round \d+$/,
    () => verdict !== 'pass',
  );
  if (result.experiment === 'agreement') compareAgreement(result, figures, { says, demand });
  if (result.experiment === 'gossip') compareGossip(result, says);
  if (result.experiment === 'broadcast') {
    says(
      'reached every surviving node',
      /^All .* reached every surviving node/,
      () => result.measures.stable === result.measures.broadcasts,
    );
  }
}

function compareAgreement(
  { config, nodes, rounds, verdict }: Result<'agreement'>,
  figures: readonly Figure[],
  { says, demand }: { says: Says; demand: Demand },
): void {
  const epsilon = config.experiment === 'agreement' ? numberOf(config.agreement.epsilon)! : 0;
  const honest = nodes.filter(({ fate }) => fate !== 'byzantine');
  const decisions = honest.flatMap(({ decision }) => numberOf(decision) ?? []);
  const inputs = honest.map(({ input }) => numberOf(input)!);
  const values = rounds.flatMap((round) =>
    Object.values(round.values).map((value) => numberOf(value)!),
  );
  const curve = figures.flatMap((figure) =>
    figure.kind === 'lines' && figure.y.name === 'spread' ? (figure.series[0]?.points ?? []) : [],
  );
  says(
    'close from that round on',
    /^After (\d+) rounds?, all values are within epsilon/,
    (first) =>
      rounds[first]!.spread <= epsilon &&
      curve.slice(first).every(([, spread]) => spread! <= epsilon),
  );
  says(
    'still apart only beyond epsilon',
    /still (?:differ by )?(\d[\d.e-]*)/,
    (apart) => apart > epsilon * 0.95,
  );
  says(
    'no agreement only beyond epsilon',
    /^No agreement: the \d+ decisions differ by (\d[\d.e-]*)/,
    (apart) => apart > epsilon * 0.95,
  );
  says('within the inputs', /^All values stayed within the range of honest inputs/, () =>
    values.every((value) => value >= Math.min(...inputs) && value <= Math.max(...inputs)),
  );
  says(
    'as many decisions as there are',
    /^(?:All|The) (\d+) decisions/,
    (count) => count === decisions.length,
  );
  demand(
    'says: spread 0 only with equal decisions',
    curve.at(-1)?.[1] !== 0 || new Set(decisions).size <= 1,
    decisions,
  );
  const beyond = rounds.find(({ spread, bound = Infinity }) => spread > bound);
  demand(
    'a pass keeps the bound of every round',
    verdict !== 'pass' || beyond === undefined,
    beyond,
  );
}

function compareGossip(
  { measures, checks, rumors: listed, nodes }: Result<'gossip'>,
  says: Says,
): void {
  const { rumors, averaging, membership } = measures;
  const living = nodes.filter(({ fate }) => fate === 'correct');
  if (rumors !== undefined) {
    says(
      'reached every node',
      /rumors? reached (?:all (?:\d+ )?(?:live |surviving )?nodes?|every live node)/,
      () => rumors.all === 1 || checks.some(({ detail }) => detail.includes('the origin failed')),
    );
    says(
      'did not reach every node',
      /didn't reach all nodes|^The rumor missed \d+ of/,
      () => rumors.all !== null && rumors.all < 1,
    );
    says(
      'reached the connected',
      /^(?:All|The) .*reached every node that was alive and connected/,
      () => listed.every(({ missed }) => missed.length === 0),
    );
    says(
      'reached so many',
      /^The rumor reached (\d+) of (\d+)/,
      (informed, all) =>
        all === living.length && Math.abs(informed / all - (rumors.coverage ?? NaN)) < 1e-9,
    );
  }
  if (averaging !== undefined) {
    const { mean, range, distance, bias } = averaging;
    says(
      'the mean of the inputs',
      /mean of the inputs (?:\(|is )(-?[\d.e-]*\d)/,
      (shown) => Math.abs(shown - mean) <= 0.01 * range,
    );
    says(
      'close to the mean',
      /^All nodes converge to the mean|computed the mean/,
      () => distance + Math.abs(bias) <= 0.05 * range,
    );
  }
  if (membership !== undefined) {
    says('all noticed', /all other nodes noticed/, () =>
      Object.values(membership.noticed ?? {}).every(({ notBy }) => notBy === 0),
    );
    says(
      'could be reached only if stability fails',
      /despite being reachable|even though \S+ was responsive/,
      () => checks.some(({ name, verdict }) => name === 'stability' && verdict === 'fail'),
    );
  }
}
