/** Looks for the largest final spread of a protocol with `protocol.epsilon`. It only needs to run the protocol. */
import { Random } from '../../core/random.ts';
import { EPSILON_AGREEMENT } from '../../experiment/approximate-consensus.ts';
import { climbing } from '../../experiment/search/climb.ts';
import type {
  Attacks,
  Variant,
  WorstRun,
  WorstSearch,
} from '../../experiment/search/kind-search.ts';
import { worstProgress } from '../../experiment/search/worst-progress.ts';
import { type SpreadAttack, AttackSpace } from './attack-space.ts';
import { withPlacedLiars } from './byzantine-variants.ts';
import type { ProtocolConfig } from './schema.ts';

export const protocolAttacks: Attacks<'protocol'> = {
  worst: findWorstSpread,
  peakMetrics: ({ protocol }) => (protocol.epsilon === undefined ? [] : ['finalSpread']),
  isBinding: ({ protocol }) => protocol.epsilon !== undefined,
};

/** A longer search starts a new climb after this many steps. */
const CLIMB_STEPS = 500;

/** A smaller gain is a rounding error, and would only make the attack harder to read. */
const GAIN_MIN = 1 + 1e-6;

interface Scored {
  readonly attack: SpreadAttack;
  /** -1 if the run has no final spread. */
  readonly spread: number;
}

async function findWorstSpread(
  config: ProtocolConfig,
  { seed, inputs, failedCheck = EPSILON_AGREEMENT, steps, measure }: WorstSearch<'protocol'>,
): Promise<readonly WorstRun<'protocol'>[]> {
  const { epsilon: bound } = config.protocol;
  // Any other bug that an ordinary run shows is easier to understand there.
  if (bound === undefined || failedCheck !== EPSILON_AGREEMENT) return [];
  const space = new AttackSpace(withPlacedLiars(config, seed), inputs());
  const variantOf = (attack: SpreadAttack): Variant<'protocol'> => ({
    config: space.experimentOf(attack),
    sets: ['faults.worstCase=true'],
  });
  const starts = space.starts();
  let [best, tried] = [{ attack: starts[0], spread: -1 }, 0];
  const score = async (attack: SpreadAttack): Promise<Scored> => {
    worstProgress.line?.show(
      `Looking for the worst spread: ${++tried} of ${starts.length + steps} attacks`,
    );
    const spread = (await measure(variantOf(attack)))?.['finalSpread'] ?? -1;
    if (spread >= 0 && spread > GAIN_MIN * best.spread) best = { attack, spread };
    return { attack, spread };
  };
  for (const attack of starts) await score(attack);
  const [start, random] = [best, Random.fromSeed(seed).fork('worst-spread')];
  for (let left = steps; left > 0 && start.spread >= 0; left -= CLIMB_STEPS) {
    const walk = climbing(start, Math.min(left, CLIMB_STEPS), ({ spread }) => spread);
    for (let at = walk.next(); at.done !== true;)
      at = walk.next(await score(space.changed(at.value.attack, random)));
  }
  const found = { goal: 'spread', metric: 'finalSpread', value: best.spread, bound } as const;
  return [{ attack: variantOf(best.attack), ...(best.spread >= 0 && { score: found }) }];
}
