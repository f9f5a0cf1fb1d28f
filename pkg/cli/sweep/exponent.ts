/** Fits a power law to a curve (for example, gossip time on a line or grid). The exponent is the log-log slope. */

type Points = readonly (readonly [x: number, y: number])[];

/** We need at least three points to judge a fit, because any two points fit a line exactly. */
const POINTS_MIN = 3;

/** The maximum relative root-mean-square error for an acceptable power law fit. */
const RESIDUAL_MAX = 0.2;

/** The smallest exponent to report. In a typical sweep, a smaller exponent could just be logarithmic growth. */
const EXPONENT_MIN = 0.25;

/** Exponents up to this value could come from linear growth with noise. */
const LINEAR_MAX = 1.1;

/** If y / x grows by less than this fraction over a sweep, we treat y as linear. */
const GROWTH_MIN = 0.1;

/**
 * Returns the exponent, or undefined if the fit is poor. The power law must fit the points closely. It must also fit
 * them better than a + b log x, which is how gossip time grows on a complete graph. If the exponent is above
 * `LINEAR_MAX`, y / x must pass the same tests, because the message count on a complete graph grows like x log x.
 */
export function exponentOf(points: Points): number | undefined {
  if (points.length < POINTS_MIN || points.some(([x, y]) => x <= 0 || y <= 0)) return undefined;
  const power = fitLine(points.map(([x, y]) => [Math.log(x), Math.log(y), 1]));
  // The power fit minimizes relative errors, so divide the logarithmic fit's errors by y to make them relative too.
  const logarithm = fitLine(points.map(([x, y]) => [Math.log(x), y, y]));
  const isGood =
    power.misfit <= RESIDUAL_MAX &&
    power.misfit < logarithm.misfit &&
    Math.abs(power.slope) >= EXPONENT_MIN;
  if (!isGood) return undefined;
  const perX = points.map(([x, y]) => [x, y / x] as const);
  if (power.slope <= LINEAR_MAX && isLinearithmic(points)) return undefined;
  return power.slope > LINEAR_MAX && exponentOf(perX) === undefined ? undefined : power.slope;
}

/**
 * Whether y grows like x log x. The growth in y / x must be much larger than the noise, and x log x must fit better
 * than a straight line.
 */
function isLinearithmic(points: Points): boolean {
  const logarithm = fitLine(points.map(([x, y]) => [Math.log(x), y / x, y / x]));
  const ratios = points.toSorted(([a], [b]) => a - b).map(([x, y]) => y / x);
  const growth = (ratios.at(-1) ?? 1) / (ratios[0] ?? 1) - 1;
  const line = fitLine(points.map(([x, y]) => [x, y, y]));
  return growth > Math.max(GROWTH_MIN, 10 * logarithm.misfit) && logarithm.misfit < line.misfit;
}

/** Fits a line by weighted least squares, dividing each residual by its point's `error`. */
function fitLine(points: readonly (readonly [x: number, y: number, error: number])[]): {
  readonly slope: number;
  /** The root mean square of the residuals. */
  readonly misfit: number;
} {
  const sum = (of: (x: number, y: number) => number): number =>
    points.reduce((total, [x, y, error]) => total + of(x, y) / error ** 2, 0);
  const mean = (of: (x: number, y: number) => number): number => sum(of) / sum(() => 1);
  const [meanX, meanY] = [mean((x) => x), mean((_, y) => y)];
  const slope = mean((x, y) => (x - meanX) * (y - meanY)) / mean((x) => (x - meanX) ** 2);
  const squares = sum((x, y) => (y - meanY - slope * (x - meanX)) ** 2);
  return { slope, misfit: Math.sqrt(squares / points.length) };
}
