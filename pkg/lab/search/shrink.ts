/**
 * Greedy delta debugging. Each reduction offers simpler experiments; the first that is valid and still fails replaces
 * the present one, until none does. Several are tried at a time, which does not change the result.
 *
 * Source of the idea: Zeller, Hildebrandt 2002, "Simplifying and isolating failure-inducing input".
 */
import { validate } from '../../config/validate.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { Reduction } from '../../experiment/search/kind-search.ts';
import { withNodeCount, withExplicitNodes, renumberNodes } from '../../experiment/search/subset.ts';
import type { ExperimentConfig, KindName } from '../../experiment/experiment.ts';

interface ShrinkOptions<K extends KindName> {
  /** Resolved: seed, inputs and crashes as they were drawn. */
  readonly config: ExperimentConfig<K>;
  /** Whether a valid experiment fails in the same way. Deterministic. */
  readonly fails: (config: ExperimentConfig<K>) => Promise<boolean>;
  readonly admits?: ((config: ExperimentConfig<K>) => boolean) | undefined;
  /** The maximum number of calls of `fails`. */
  readonly triesMax: number;
  /** Aborting returns the smallest case found so far. */
  readonly signal?: AbortSignal;
  /** How many calls of `fails` may go on at a time. Default: 1. */
  readonly width?: number;
}

interface ShrinkResult<K extends KindName> {
  readonly config: ExperimentConfig<K>;
  readonly tries: number;
}

/** The same experiment and predicate give the same result. */
export async function shrink<K extends KindName>({
  config,
  fails,
  triesMax,
  signal,
  width = 1,
  admits: isWanted = () => true,
}: ShrinkOptions<K>): Promise<ShrinkResult<K>> {
  let current = withExplicitNodes(config);
  let tries = 0;
  const known = new Set([JSON.stringify(current)]);
  const { reductions, admits = () => true } = kindOf<K>(config).search.shrinking(current);
  const step = async (reduce: Reduction<K>): Promise<boolean> => {
    const offered = new Map<string, ExperimentConfig<K>>();
    function* candidates(): Generator<ExperimentConfig<K>, void> {
      for (const candidate of reduce(current)) {
        if (tries + offered.size >= triesMax || signal?.aborted === true) return;
        const text = JSON.stringify(candidate);
        if (known.has(text) || offered.has(text)) continue;
        if (
          validate(candidate).experiment !== undefined &&
          admits(candidate) &&
          isWanted(candidate)
        ) {
          offered.set(text, candidate);
          yield candidate;
        } else {
          known.add(text);
        }
      }
    }
    const smaller = await findFirst(candidates(), fails, width);
    // Candidates after the one that failed were tried only in case it would not, and do not count.
    for (const [text, candidate] of offered) {
      known.add(text);
      tries += 1;
      if (candidate === smaller) break;
    }
    current = smaller ?? current;
    return smaller !== undefined;
  };
  for (let again = true; again;) {
    again = false;
    for (const reduce of reductions) while (await step(reduce)) again = true;
  }
  return { config: await withShortNames(current, fails, width), tries };
}

/** Renamed nodes draw other random numbers, so the failure may need another seed. */
const SHRINK_OTHER_SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);

/** Renames the nodes to n1, n2, ... if the experiment then still fails with one of a few seeds. */
async function withShortNames<K extends KindName>(
  config: ExperimentConfig<K>,
  fails: ShrinkOptions<K>['fails'],
  width: number,
): Promise<ExperimentConfig<K>> {
  const short = withNodeCount(renumberNodes(config));
  // Names may also appear in sections that only the kind knows.
  if (validate(short).experiment === undefined) return withNodeCount(config);
  const candidates = [config.seed, ...SHRINK_OTHER_SEEDS].map((seed) => ({
    ...short,
    ...(seed === undefined ? {} : { seed }),
  }));
  return (await findFirst(candidates, fails, width)) ?? withNodeCount(config);
}

/** The first item that passes a test. Up to `width` are tested at a time, and all tests have ended on return. */
export async function findFirst<T>(
  items: Iterable<T>,
  test: (item: T) => Promise<boolean>,
  width: number,
): Promise<T | undefined> {
  const rest = items[Symbol.iterator]();
  let taken = 0;
  let found: { readonly place: number; readonly item: T } | undefined;
  const isFound = (): boolean => found !== undefined;
  const work = async (): Promise<void> => {
    while (!isFound()) {
      const next = rest.next();
      if (next.done === true) return;
      const place = taken++;
      if ((await test(next.value)) && place < (found?.place ?? Infinity))
        found = { place, item: next.value };
    }
  };
  await Promise.all(Array.from({ length: width }, work));
  return found?.item;
}
