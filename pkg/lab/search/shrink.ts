/**
 * Greedy delta debugging. Each reduction proposes simpler experiments, and the first one that's valid and still fails
 * replaces the current experiment. This repeats until no reduction helps. Candidates run concurrently, but that doesn't
 * affect the result.
 *
 * Based on Zeller, Hildebrandt 2002, "Simplifying and isolating failure-inducing input".
 */
import { validate } from '../../config/validate.ts';
import { kindOf } from '../../kinds/kind-lookup.ts';
import type { Reduction } from '../../experiment/search/kind-search.ts';
import { withNodeCount, withExplicitNodes, renumberNodes } from '../../experiment/search/subset.ts';
import type { ExperimentConfig, KindName } from '../../experiment/experiment.ts';

interface ShrinkOptions<K extends KindName> {
  /** The resolved experiment, with its seed and its randomly chosen inputs and crashes filled in. */
  readonly config: ExperimentConfig<K>;
  readonly check?: string;
  /** Reports whether a valid experiment fails in the same way. Must be deterministic. */
  readonly fails: (config: ExperimentConfig<K>) => Promise<boolean>;
  readonly admits?: ((config: ExperimentConfig<K>) => boolean) | undefined;
  /** Reductions to try before the kind's own. */
  readonly reductions?: readonly Reduction<K>[];
  /** The maximum number of calls to `fails`, apart from a few at the end to renumber the nodes. */
  readonly triesMax: number;
  /** Aborting returns the smallest case found so far. */
  readonly signal?: AbortSignal;
  /** The maximum number of concurrent calls to `fails`. Defaults to 1. */
  readonly width?: number;
}

interface ShrinkResult<K extends KindName> {
  readonly config: ExperimentConfig<K>;
  readonly tries: number;
}

/** Shrinks an experiment. The same experiment and predicate always give the same result. */
export async function shrink<K extends KindName>({
  config,
  check,
  fails,
  triesMax,
  signal,
  width = 1,
  admits: isWanted = () => true,
  reductions: first = [],
}: ShrinkOptions<K>): Promise<ShrinkResult<K>> {
  let current = withExplicitNodes(config);
  let tries = 0;
  const known = new Set([JSON.stringify(current)]);
  const { reductions, admits = () => true } = kindOf<K>(config).search.shrinking(current, check);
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
    // Count tries only up to the accepted candidate, because any later candidates ran speculatively.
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
    for (const reduce of [...first, ...reductions]) while (await step(reduce)) again = true;
  }
  return { config: await withShortNames(current, fails, isWanted, width), tries };
}

/** Extra seeds to try after renaming nodes. Renaming changes their random streams, which can hide the failure. */
const SHRINK_OTHER_SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);

/** Renames the nodes to n1, n2, and so on, provided that the experiment still fails with one of a few seeds. */
async function withShortNames<K extends KindName>(
  config: ExperimentConfig<K>,
  fails: ShrinkOptions<K>['fails'],
  isWanted: (config: ExperimentConfig<K>) => boolean,
  width: number,
): Promise<ExperimentConfig<K>> {
  const short = withNodeCount(renumberNodes(config));
  // Renaming can invalidate the experiment, because node IDs can also appear in kind-specific sections.
  if (validate(short).experiment === undefined || !isWanted(short)) return withNodeCount(config);
  const candidates = [config.seed, ...SHRINK_OTHER_SEEDS].map((seed) => ({
    ...short,
    ...(seed === undefined ? {} : { seed }),
  }));
  return (await findFirst(candidates, fails, width)) ?? withNodeCount(config);
}

/** Finds the first item that passes `test`. It runs up to `width` tests concurrently and waits for all to finish. */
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
