/**
 * Absolute times mean little on a shared machine, so a benchmark alternates between two equivalent programs and reports
 * the median ratio of their back-to-back runs.
 */

/** A benchmark has a name, which `--only` matches, and a function that takes the measurements. */
export interface Benchmark {
  readonly name: string;
  readonly run: () => Promise<readonly Row[]>;
}

/** One row of the results table. */
export interface Row {
  readonly name: string;
  readonly ours: string;
  /** The result for the baseline or competitor, if there is one. */
  readonly rival?: string;
  /** The ratio `ours / rival` for each pair of back-to-back runs. */
  readonly ratios?: readonly number[];
  readonly target?: Target | undefined;
}

export type Target = { readonly atLeast: number } | { readonly atMost: number };

export interface Pair {
  readonly ours: number;
  readonly rival: number;
}

/**
 * Measures both sides `count` times. They take turns going first, so that drift in the machine's speed doesn't favor
 * either one.
 */
export async function alternate(
  count: number,
  ours: () => Promise<number>,
  rival: () => Promise<number>,
): Promise<Pair[]> {
  const pairs: Pair[] = [];
  for (let i = 0; i < count; i++) {
    if (i % 2 === 0) {
      const first = await ours();
      pairs.push({ ours: first, rival: await rival() });
    } else {
      const first = await rival();
      pairs.push({ rival: first, ours: await ours() });
    }
  }
  return pairs;
}

/**
 * Rejects a comparison whose sides did different amounts of work. They draw different random numbers, so the amounts
 * can differ a little.
 */
export function assertSameWork(unit: string, ours: number, rival: number): void {
  if (!(Math.abs(ours / rival - 1) <= 0.05))
    throw new Error(`Murmuration handled ${ours} ${unit}, but the baseline handled ${rival}`);
}

/** Builds a comparison row from the median for each side and the pairwise ratios. */
export function comparison(
  name: string,
  pairs: readonly Pair[],
  { show, target }: { readonly show: (value: number) => string; readonly target?: Target },
): Row {
  return {
    name,
    ours: show(median(pairs.map(({ ours }) => ours))),
    rival: show(median(pairs.map(({ rival }) => rival))),
    ratios: pairs.map(({ ours, rival }) => ours / rival),
    target,
  };
}

/** @param values One or more values, in any order. */
export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = sorted.length >> 1;
  const upper = sorted[middle] ?? Number.NaN;
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? upper) + upper) / 2;
}

export function meets(ratio: number, target: Target): boolean {
  return 'atLeast' in target ? ratio >= target.atLeast : ratio <= target.atMost;
}
