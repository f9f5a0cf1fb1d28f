/** Summarizes averaging in large-scale simulations, where the trace contains only sums and quantiles. */
import type { Fact } from '../../../core/process.ts';
import type { LargeScaleFact } from '../../../algorithms/gossip/facts.ts';

/** Which quantiles of the final estimates to record. */
const QUANTILES = [0, 0.01, 0.1, 0.25, 0.5, 0.75, 0.9, 0.99, 1] as const;

export class AveragingTally {
  #cycles: number;
  /** Each node's input, by node index. */
  readonly #inputs: Float64Array;
  /** Each node's result, by node index. It's NaN until the node finishes. */
  readonly #results: Float64Array;
  /** This field and the next five summarize the node reports received since the last call to `endCycle`. */
  #cycle = 0;
  #count = 0;
  #mean = 0;
  #squares = 0;
  #least = Infinity;
  #most = -Infinity;
  readonly #weighted: ImbalanceSum | undefined;
  /** These fields cover the final reports. */
  readonly #mass = new CompensatedSum();
  readonly #weight = new CompensatedSum();
  readonly #input = new CompensatedSum();
  readonly #magnitude = new CompensatedSum();
  #ended = 0;
  #weightMin = Infinity;
  /** The largest mass that any node held, sent, or received. */
  #largest = 0;
  /** The largest difference between a node's reported mass and its expected mass. */
  #balanceError = 0;

  /**
   * @param cycles The last cycle, after which nodes report their results.
   * @param hasWeights Whether the nodes' weights can differ, so that the imbalance differs from the variance.
   */
  constructor(nodes: number, cycles: number, hasWeights: boolean) {
    this.#weighted = hasWeights ? new ImbalanceSum() : undefined;
    this.#cycles = cycles;
    this.#inputs = new Float64Array(nodes);
    this.#results = new Float64Array(nodes).fill(Number.NaN);
  }

  get ended(): number {
    return this.#ended;
  }

  /** Makes `cycle` the last cycle. */
  conclude(cycle: number): void {
    this.#cycles = cycle;
  }

  /** @param fact An `average` event. */
  observe(fact: Fact, node: number): void {
    const value = Number(fact['value']);
    const mass = Number(fact['mass']);
    this.#cycle = Number(fact['cycle']);
    this.#count += 1;
    // Update the mean and variance with Welford's algorithm (1962), which avoids subtracting large numbers.
    const distance = value - this.#mean;
    this.#mean += distance / this.#count;
    this.#squares += distance * (value - this.#mean);
    this.#weighted?.add(mass, Number(fact['weight']));
    if (value < this.#least) this.#least = value;
    if (value > this.#most) this.#most = value;
    this.#largest = Math.max(this.#largest, Math.abs(mass));
    if (this.#cycle === 0) this.#begin(node, mass);
    else if (this.#cycle === this.#cycles) this.#end(fact, node, { value, mass });
  }

  /** Ends a cycle and returns its statistics, or undefined if no node reported. */
  endCycle(): LargeScaleFact | undefined {
    if (this.#count === 0) return undefined;
    const fact: LargeScaleFact = {
      kind: 'averages',
      cycle: this.#cycle,
      nodes: this.#count,
      mean: this.#mean,
      variance: this.#squares / this.#count,
      least: this.#least,
      most: this.#most,
      ...(this.#weighted && { imbalance: this.#weighted.take() / this.#count }),
    };
    this.#count = 0;
    this.#mean = 0;
    this.#squares = 0;
    this.#least = Infinity;
    this.#most = -Infinity;
    return fact;
  }

  /** Returns the totals of the nodes' final states and inputs. */
  end(): LargeScaleFact {
    const results = this.#results.filter((value) => !Number.isNaN(value)).toSorted();
    const at = (share: number): number => results[Math.round(share * (results.length - 1))] ?? 0;
    return {
      kind: 'held',
      nodes: this.#ended,
      mass: this.#mass.value,
      weight: this.#weight.value,
      weightMin: this.#weightMin,
      inputs: this.#input.value,
      magnitude: this.#magnitude.value,
      largest: this.#largest,
      off: this.#balanceError,
      quantiles: QUANTILES.map((share) => [share, at(share)]),
    };
  }

  #begin(node: number, input: number): void {
    this.#inputs[node] = input;
    this.#input.add(input);
    this.#magnitude.add(Math.abs(input));
  }

  #end(fact: Fact, node: number, { value, mass }: { value: number; mass: number }): void {
    const weight = Number(fact['weight']);
    const [sent, received] = [Number(fact['sentMass']), Number(fact['receivedMass'])];
    this.#mass.add(mass);
    this.#weight.add(weight);
    this.#weightMin = Math.min(this.#weightMin, weight);
    this.#largest = Math.max(this.#largest, Math.abs(sent), Math.abs(received));
    const due = (this.#inputs[node] ?? 0) + received - sent;
    this.#balanceError = Math.max(this.#balanceError, Math.abs(mass - due));
    this.#results[node] = value;
    this.#ended += 1;
  }
}

/**
 * Sums the squares of (mass - weight * mean) in one pass, where the mean is the total mass divided by the total weight.
 */
class ImbalanceSum {
  /** The previous cycle's mean, or the first node's estimate. Measuring from it avoids subtracting large numbers. */
  #center: number | undefined;
  #sums = { offset: 0, weight: 0, offsets: 0, products: 0, weights: 0 };

  add(mass: number, weight: number): void {
    const offset = mass - weight * (this.#center ??= mass / weight);
    const sums = this.#sums;
    sums.offset += offset;
    sums.weight += weight;
    sums.offsets += offset * offset;
    sums.products += offset * weight;
    sums.weights += weight * weight;
  }

  /** Returns the sum for one cycle, and starts the next. */
  take(): number {
    const { offset, weight, offsets, products, weights } = this.#sums;
    const shift = offset / weight;
    this.#center = (this.#center ?? 0) + shift;
    this.#sums = { offset: 0, weight: 0, offsets: 0, products: 0, weights: 0 };
    return Math.max(0, offsets - 2 * shift * products + shift * shift * weights);
  }
}

/** Compensated summation, whose error doesn't grow with the number of terms (Neumaier 1974). */
class CompensatedSum {
  #sum = 0;
  #compensation = 0;

  add(value: number): void {
    const sum = this.#sum + value;
    this.#compensation +=
      Math.abs(this.#sum) >= Math.abs(value) ? this.#sum - sum + value : value - sum + this.#sum;
    this.#sum = sum;
  }

  get value(): number {
    return this.#sum + this.#compensation;
  }
}
