/**
 * The proven bounds for clocks synchronized by the fault-tolerant midpoint, and the lower bound for all
 * algorithms. All times are in ms.
 *
 * A hardware clock runs at a rate between 1 - rho and 1 + rho, and a message takes between d - eps and d + eps.
 * Clock p shows T^r, the time of round r, at the real time t_p. Let x_p = -t_p, which is larger for clocks that
 * are ahead. All correct clocks show T^r within beta of each other.
 *
 * 1. The message of q arrives when the clock of p shows T^r + rate_p (delay + x_p - x_q). p assumes the delay d,
 *    so its estimate of x_q - x_p has an error of at most e = eps + rho (d + eps + beta).
 * 2. p corrects its clock by y_p - x_p, where y_p is the midpoint of x_p and its estimates. All y lie within e
 *    of the range of all x, so a correction is at most a = beta + e. They differ by at most beta / 2 + 2e
 *    (`faultTolerantMidpoint`). Without faults all nodes trim the same values, and only 2e remains.
 * 3. p shows T^(r+1) at the real time P - y_p, except for its drift since t_p, which is at most rho
 *    (P + a) / (1 - rho). So beta' = beta / 2 + 2e + 2 rho (P + a) / (1 - rho), which tends to about 4 eps + 4
 *    rho P.
 * 4. In between, some clocks are corrected and others are not yet. They show T^r + t + x_p or T^r + t + y_p,
 *    except for the drift, so any two of them differ by at most max(beta + e, beta / 2 + 2e) + 2 rho
 *    (P + a) / (1 - rho).
 *
 * Source: Welch and Lynch 1988. Differences: the constants are derived for these rates, for messages to oneself
 * that take no time, and for each round instead of the steady state.
 */

/** The parameters on which the bounds depend. */
export interface ClockSetting {
  /** The most faulty nodes. */
  readonly f: number;
  /** P: the time between two rounds, by the logical clocks. */
  readonly periodMs: number;
  /** rho: the rates of hardware clocks lie within 1 - rho and 1 + rho. At least 0, and below 1. */
  readonly drift: number;
  /** The range of message delays, in real time. */
  readonly delay: { readonly minMs: number; readonly maxMs: number };
  /** The largest initial difference between clocks that start at the same time. */
  readonly spreadMs: number;
}

/** The proven bounds for one round. */
export interface RoundBound {
  /** beta: all correct clocks show the time of the round within this much real time. */
  readonly apartMs: number;
  /** e: the largest error of an estimate of a correct clock. */
  readonly errorMs: number;
  /** The largest difference between two correct clocks, at any time from the first clock's T^r to its T^(r+1). */
  readonly skewMs: number;
  /** How much the real duration of the round may differ from the period, for the first and the last clock. */
  readonly rateMs: number;
}

/** u: the difference between the longest and the shortest message delay. */
function uncertainty({ delay }: Pick<ClockSetting, 'delay'>): number {
  return delay.maxMs - delay.minMs;
}

/**
 * No algorithm can guarantee a smaller difference between n clocks, even with perfect clocks and without faults.
 * Source: Lundelius and Lynch, "An upper and lower bound for clock synchronization" (1984): u (1 - 1/n).
 */
export function skewLowerBound(setting: Pick<ClockSetting, 'delay'>, n: number): number {
  return uncertainty(setting) * (1 - 1 / n);
}

/** The bounds of the first `rounds` rounds. */
export function roundBounds(setting: ClockSetting, rounds: number): readonly RoundBound[] {
  const bounds: RoundBound[] = [];
  let betaMs = initialBeta(setting);
  for (let round = 0; round < rounds; round++) {
    bounds.push(boundOf(setting, betaMs));
    betaMs = nextBeta(setting, betaMs);
  }
  return bounds;
}

/**
 * The steady state: the limit of the bounds, which does not depend on the initial clocks. `Infinity` when the
 * drift exceeds the correction.
 */
export function steadyBound(setting: ClockSetting): RoundBound {
  return boundOf(setting, steadyBeta(setting));
}

/** W: a node that waits this long for the messages of a round receives those of all correct nodes. */
export function requiredWaitMs(setting: ClockSetting): number {
  return (1 + setting.drift) * (largestBeta(setting) + setting.delay.maxMs);
}

/**
 * The shortest period for which these bounds guarantee that every node ends a round before any node begins the
 * next one.
 */
export function requiredPeriodMs(setting: ClockSetting): number {
  const betaMs = largestBeta(setting);
  const { errorMs } = boundOf(setting, betaMs);
  const { drift } = setting;
  return (1 + drift) * (betaMs + requiredWaitMs(setting) / (1 - drift)) + betaMs + errorMs;
}

function boundOf(setting: ClockSetting, betaMs: number): RoundBound {
  const { drift, delay, periodMs } = setting;
  const errorMs = uncertainty(setting) / 2 + drift * (delay.maxMs + betaMs);
  const driftedMs = (drift * (periodMs + betaMs + errorMs)) / (1 - drift);
  const correctedMs = contractionFactor(setting) * betaMs + 2 * errorMs;
  return {
    apartMs: betaMs,
    errorMs,
    skewMs: Math.max(betaMs + errorMs, correctedMs) + 2 * driftedMs,
    rateMs: errorMs + driftedMs,
  };
}

function nextBeta(setting: ClockSetting, betaMs: number): number {
  const { errorMs, rateMs } = boundOf(setting, betaMs);
  return contractionFactor(setting) * betaMs + 2 * errorMs + 2 * (rateMs - errorMs);
}

/** The share of beta that a midpoint may leave. */
function contractionFactor({ f }: ClockSetting): number {
  return f === 0 ? 0 : 1 / 2;
}

/** beta of round 0: the clock that is furthest ahead is one period before T^0. */
function initialBeta({ spreadMs, periodMs, drift }: ClockSetting): number {
  return (spreadMs + periodMs) / (1 - drift) - periodMs / (1 + drift);
}

/** The fixed point of `nextBeta`, which is linear in beta. */
function steadyBeta(setting: ClockSetting): number {
  const least = nextBeta(setting, 0);
  const slope = nextBeta(setting, 1) - least;
  return slope < 1 ? least / (1 - slope) : Infinity;
}

/** The largest beta of any round: beta moves monotonically from its initial to its steady value. */
function largestBeta(setting: ClockSetting): number {
  return Math.max(initialBeta(setting), steadyBeta(setting));
}
