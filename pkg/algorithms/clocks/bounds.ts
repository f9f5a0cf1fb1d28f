/**
 * Proven bounds for clock synchronization with the fault-tolerant midpoint, and a lower bound that applies to every
 * algorithm. All times are in milliseconds.
 *
 * A hardware clock runs at a rate between 1 - rho and 1 + rho, and a message takes between d - eps and d + eps. Clock p
 * reaches T^r, the start of round r, at real time t_p. Let x_p = -t_p, so x is larger for clocks that are ahead. All
 * correct clocks reach T^r within beta of each other.
 *
 * 1. Node q's message arrives when p's clock reads T^r + rate_p (delay + x_p - x_q). Node p assumes a delay of d, so
 *    its estimate of x_q - x_p is off by at most e = eps + rho (d + eps + beta).
 * 2. Node p corrects its clock by y_p - x_p, where y_p is the midpoint of x_p and p's estimates. Every y is within e of
 *    the range of the x values, so a correction is at most a = beta + e. The y values differ by at most beta / 2 + 2e
 *    (see `faultTolerantMidpoint`). Without faults, all nodes trim the same values, so only the 2e term remains.
 * 3. Node p reaches T^(r+1) at real time P - y_p, plus its drift since t_p, which is at most rho (P + a) / (1 - rho).
 *    So beta' = beta / 2 + 2e + 2 rho (P + a) / (1 - rho), which converges to about 4 eps + 4 rho P.
 * 4. Partway through a round, only some of the clocks have been corrected. Ignoring drift, each clock reads either
 *    T^r + t + x_p or T^r + t + y_p. So any two clocks differ by at most
 *    max(beta + e, beta / 2 + 2e) + 2 rho (P + a) / (1 - rho).
 *
 * Source: Welch and Lynch 1988. Our constants differ from the paper's because we use the clock rates above, assume that
 * a node's messages to itself take no time, and bound each round rather than the steady state.
 */

/** The parameters that the bounds depend on. */
export interface ClockSetting {
  /** The maximum number of faulty nodes. */
  readonly f: number;
  /** The period P between rounds, as measured by the logical clocks. */
  readonly periodMs: number;
  /** The drift bound rho, where 0 <= rho < 1. Hardware clocks run at rates between 1 - rho and 1 + rho. */
  readonly drift: number;
  /** The range of message delays, in real time. */
  readonly delay: { readonly minMs: number; readonly maxMs: number };
  /** The largest initial difference between clocks that start at the same time. */
  readonly spreadMs: number;
}

/** The proven bounds for one round. */
export interface RoundBound {
  /** The bound beta. All correct clocks reach the round's start time within this much real time of each other. */
  readonly apartMs: number;
  /** The bound e: the maximum error in a node's estimate of a correct clock. */
  readonly errorMs: number;
  /** The maximum skew between two correct clocks, measured while the leading clock goes from T^r to T^(r+1). */
  readonly skewMs: number;
  /** The most that a round's real duration can differ from the period. Applies to the leading and trailing clocks. */
  readonly rateMs: number;
}

/** Returns u, the difference between the longest and shortest message delays. */
function uncertainty({ delay }: Pick<ClockSetting, 'delay'>): number {
  return delay.maxMs - delay.minMs;
}

/**
 * Returns u (1 - 1/n). No algorithm can guarantee a smaller skew among n clocks, even with no drift and no faults.
 * Source: Lundelius and Lynch, "An upper and lower bound for clock synchronization" (1984).
 */
export function skewLowerBound(setting: Pick<ClockSetting, 'delay'>, n: number): number {
  return uncertainty(setting) * (1 - 1 / n);
}

/** Returns the bounds for the first `rounds` rounds. */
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
 * Returns the steady-state bounds, which don't depend on the initial clock values. The bounds are `Infinity` if the
 * clocks drift faster than they can be corrected.
 */
export function steadyBound(setting: ClockSetting): RoundBound {
  return boundOf(setting, steadyBeta(setting));
}

/** Returns W, the time that a node must wait to be sure of receiving a round's messages from all correct nodes. */
export function requiredWaitMs(setting: ClockSetting): number {
  return (1 + setting.drift) * (largestBeta(setting) + setting.delay.maxMs);
}

/** Returns the shortest period that guarantees every node finishes a round before any node starts the next. */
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

/** Returns the largest fraction of beta that can remain after taking the midpoint. */
function contractionFactor({ f }: ClockSetting): number {
  return f === 0 ? 0 : 1 / 2;
}

/** Returns beta for round 0, which the leading clock reaches one period after startup. */
function initialBeta({ spreadMs, periodMs, drift }: ClockSetting): number {
  return (spreadMs + periodMs) / (1 - drift) - periodMs / (1 + drift);
}

/** Returns the fixed point of `nextBeta`, which is linear in beta. */
function steadyBeta(setting: ClockSetting): number {
  const least = nextBeta(setting, 0);
  const slope = nextBeta(setting, 1) - least;
  return slope < 1 ? least / (1 - slope) : Infinity;
}

/** Returns the largest beta in any round. Beta moves monotonically from its initial value to its steady state. */
function largestBeta(setting: ClockSetting): number {
  return Math.max(initialBeta(setting), steadyBeta(setting));
}
