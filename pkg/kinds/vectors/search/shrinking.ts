/** Shrinks a failing vector experiment to few nodes, few coordinates, and simple inputs. */
import { compare } from '../../../core/rational.ts';
import type { Shrinking } from '../../../experiment/search/kind-search.ts';
import { type VectorsConfig, inputDimension, settingNumber } from '../schema.ts';
import { reductionsWith } from '../../../experiment/search/reductions.ts';
import { nodeCount, nodeIds } from '../../../experiment/schema/nodes.ts';
import { inputRangeOf, worstPoints, claimOf } from './worst-case.ts';
import { restrictToNodes, withExplicitNodes } from '../../../experiment/search/subset.ts';
import { POINT_GOALS } from '../../../experiment/schema/sections/faults.ts';
import { DIMENSIONS } from '../../../algorithms/vectors/point.ts';
import { type LiePoint } from '../../../algorithms/vectors/vector.ts';
import { isSameJson } from '../../../core/json.ts';
import { exactValue } from '../../../algorithms/agreement/spread.ts';
import { isOnGraph } from '../../../algorithms/vectors/plan.ts';
import { RATIOS } from '../checks/yardstick.ts';

export function vectorsShrinking(failing: VectorsConfig): Shrinking<'vectors'> {
  const { rule } = failing.vectors;
  if (typeof rule === 'string')
    return { reductions: reductionsWith([fewerCoordinates, simplerPoints, largerEpsilon]) };
  return {
    reductions: [
      smallerWorstCases,
      ...reductionsWith<'vectors'>([fewerCoordinates, fewerRounds, simplerPoints, simplerLies]),
    ],
    admits: (config) => keepsSizeOf(failing, config) && keepsRangeOf(failing, config),
  };
}

/**
 * A custom rule may not be written for f = 0, or for a larger share of faulty nodes. A claimed ratio is about one size,
 * so a smaller size must not be harder, or the shrunk case would still fail once the claim is corrected.
 */
function keepsSizeOf(failing: VectorsConfig, config: VectorsConfig): boolean {
  const [n, { f }] = [nodeCount(config), config.vectors];
  if (n === nodeCount(failing) && f === failing.vectors.f) return true;
  if (f === 0 ? failing.vectors.f > 0 : f * nodeCount(failing) > failing.vectors.f * n)
    return false;
  const claimed = RATIOS.filter((goal) => claimOf(failing, goal) !== undefined);
  if (claimed.length === 0) return true;
  if (n > SCOPE_MAX || n < f + 2 || isOnGraph(config.vectors)) return false;
  const smaller = restrictToNodes(
    withExplicitNodes(failing),
    new Set(nodeIds(failing).slice(0, n)),
    f,
  );
  return claimed.every((goal) => {
    const [its = 0, ours = 0] = [smaller, failing].map((one) => worstPoints(one, goal)?.height);
    return its <= ours * (1 + 1e-4);
  });
}

/** A custom rule may only work within the range of its inputs, give or take less than their first digit. */
function keepsRangeOf(failing: VectorsConfig, config: VectorsConfig): boolean {
  const [[low, high], [least, most]] = [inputRangeOf(failing), inputRangeOf(config)];
  return (
    least >= low - digitOf(low) &&
    most <= high + digitOf(high) &&
    (least > 0 || low <= 0) &&
    (most < 0 || high >= 0)
  );
}

function digitOf(x: number): number {
  return x === 0 ? 0 : 0.999 * 10 ** Math.floor(Math.log10(Math.abs(x)));
}

/** We search every size up to this node count again, smallest first. */
const SCOPE_MAX = 7;

/** A worst case rarely survives the loss of a node, so this finds new ones for smaller sizes. */
function* smallerWorstCases(config: VectorsConfig): Generator<VectorsConfig, void> {
  const [{ vectors, faults }, ids, d] = [config, nodeIds(config), inputDimension(config)];
  if (isOnGraph(vectors) || vectors.stop?.after !== 1 || typeof faults.liars?.strategy === 'object')
    return;
  const [min, max] = inputRangeOf(config);
  for (let n = 3; n <= Math.min(SCOPE_MAX, ids.length); n++)
    for (let f = 1; f * ids.length <= vectors.f * n; f++)
      for (const dimension of new Set([2, Math.min(d, 3), d])) {
        if (n === ids.length && dimension === d) continue;
        const smaller = restrictToNodes(config, new Set(ids.slice(0, n)), f);
        const resized = {
          ...smaller,
          vectors: { ...smaller.vectors, inputs: { uniform: { dimension, min, max } } },
        };
        for (const goal of POINT_GOALS) {
          const worst = worstPoints(resized, goal);
          if (worst !== undefined) yield worst.config;
        }
      }
}

/** Keeps only the first or the last coordinates, or drops one. */
function* fewerCoordinates(config: VectorsConfig): Generator<VectorsConfig, void> {
  const { inputs } = config.vectors;
  if (!('length' in inputs)) return;
  const d = inputDimension(config);
  const without = (start: number, count: number): VectorsConfig =>
    withLies(
      {
        ...config,
        vectors: {
          ...config.vectors,
          inputs: inputs.map((point) => point.toSpliced(start, count)),
        },
      },
      (point) => point.toSpliced(start, count),
    );
  for (let kept = DIMENSIONS.min; kept < d; kept *= 2)
    yield* [without(kept, d - kept), without(0, d - kept)];
  if (d > DIMENSIONS.min && d <= SIMPLIFIED_MAX) for (let k = 0; k < d; k++) yield without(k, 1);
}

/** Beyond this many coordinates, nobody reads the points. */
const SIMPLIFIED_MAX = 16;

function withLies(config: VectorsConfig, change: (point: LiePoint) => LiePoint): VectorsConfig {
  const { liars } = config.faults;
  if (liars?.sends === undefined) return config;
  const sends = liars.sends.map((lie) => ({ ...lie, point: change(lie.point) }));
  return { ...config, faults: { ...config.faults, liars: { ...liars, sends } } };
}

function* fewerRounds(config: VectorsConfig): Generator<VectorsConfig, void> {
  const { stop, maxRounds } = config.vectors;
  for (let after = 1; after < (stop?.after ?? maxRounds); after *= 2)
    yield { ...config, vectors: { ...config.vectors, stop: { after } } };
}

/** Rounds the listed lies, or drops the ones to one receiver. */
function* simplerLies(config: VectorsConfig): Generator<VectorsConfig, void> {
  const { liars } = config.faults;
  if (liars?.sends === undefined) return;
  for (const receiver of new Set(liars.sends.map(({ to }) => to))) {
    const sends = liars.sends.filter(({ to }) => to !== receiver);
    if (sends.length > 0)
      yield { ...config, faults: { ...config.faults, liars: { ...liars, sends } } };
  }
  for (const digits of DECIMALS) {
    const rounded = withLies(config, (point) =>
      point.map((x) => (typeof x === 'number' ? Number(x.toFixed(digits)) + 0 : x)),
    );
    if (isSameJson(rounded.faults.liars?.sends ?? [], liars.sends)) return;
    yield rounded;
  }
}

const DECIMALS = [0, 1, 2] as const;

/** Replaces one input at a time with the origin, or rounds its coordinates to few decimals. */
function* simplerPoints(config: VectorsConfig): Generator<VectorsConfig, void> {
  const section = config.vectors;
  const { inputs } = section;
  if (!('length' in inputs)) return;
  for (const [index, point] of inputs.entries()) {
    const origin = point.map(() => 0);
    const rounded = DECIMALS.map((digits) =>
      point.map((value) => Number(settingNumber(value).toFixed(digits)) + 0),
    );
    for (const simple of [origin, ...rounded]) {
      if (isSameJson(simple, point)) break;
      yield { ...config, vectors: { ...section, inputs: inputs.with(index, simple) } };
    }
  }
}

/** Raises epsilon so that the run needs fewer rounds. */
function* largerEpsilon(config: VectorsConfig): Generator<VectorsConfig, void> {
  const section = config.vectors;
  const current = exactValue('rational', section.epsilon);
  for (const epsilon of [0.5, 0.1, 0.01]) {
    if (compare(exactValue('rational', epsilon), current) <= 0) return;
    yield { ...config, vectors: { ...section, epsilon } };
  }
}
