/**
 * Derives the per-cycle convergence factors of gossip averaging from first principles. These are expected values for
 * large clusters, assuming that the two nodes in an exchange have independent values.
 */

/**
 * The factor for push-pull when the node order is reshuffled every cycle. A node takes part in its own exchange and in
 * a Poisson-distributed number of others (mean 1), and each exchange halves its share of the variance:
 * E(2^-(1 + Poisson(1))) = (1/2) e^(-1/2). See Jelasity, Montresor, and Babaoglu 2005, section 3.
 */
export const PUSH_PULL_FACTOR = 1 / (2 * Math.sqrt(Math.E));

/**
 * Returns the factor for pairwise averaging after `contacts` exchanges. Each exchange reduces the sum of squared
 * distances from the mean by E((x - y)^2) / 2, averaged over all pairs. For any n, that's exactly 1/(n - 1) of the sum.
 */
export function pairwiseFactor(n: number, contacts: number): number {
  return (1 - 1 / (n - 1)) ** contacts;
}

/**
 * The factor for push-sum when the node order is reshuffled every cycle. It applies to the sum of u^2 over all nodes,
 * where u = mass - weight * mean.
 *
 * A sender halves its u, so it keeps a quarter of its u^2 and adds a quarter to a random node's. After a fraction x of
 * the nodes have sent, a node that has only received therefore has an expected u^2 of a(x) = a(0) e^(x/4). If S is the
 * total for the nodes that have sent, then dS = a (1 + x) / 4 dx, so S(1) = (3 - 2 e^(1/4)) a(0).
 */
export const PUSH_SUM_FACTOR = 3 - 2 * Math.exp(1 / 4);

/**
 * Returns the per-cycle factor for push-pull when nodes always take turns in the same order, so late nodes meet peers
 * that have already made many exchanges. It tracks the variance of each of the n nodes over many cycles, until their
 * shares of the total stop changing.
 */
export function fixedOrderFactor(n: number): number {
  let variances = Array.from({ length: n }, () => 1);
  let factor = 0;
  for (let cycle = 0; cycle < 40; cycle++) {
    // Store node j's variance as scale * at[j] + shift, so that we can update all nodes by changing just two numbers.
    const at = variances;
    let [scale, shift] = [1, 0];
    let sum = at.reduce((total, variance) => total + variance, 0);
    const before = sum;
    for (let i = 0; i < n; i++) {
      const own = scale * at[i]! + shift;
      const others = sum - own;
      const kept = 1 - 3 / (4 * (n - 1));
      const mine = (own + others / (n - 1)) / 4;
      scale *= kept;
      shift = shift * kept + own / (4 * (n - 1));
      at[i] = (mine - shift) / scale;
      sum = mine + others * kept + own / 4;
    }
    factor = sum / before;
    variances = at.map((value) => (scale * value + shift) / (sum / n));
  }
  return factor;
}
