// Minimal baselines for three large simulations. They use Murmuration's algorithms, sizes, and random models, but with
// typed arrays and their own random number generator. They have no codec, trace, report, or theoretical predictions.
//
// Usage: node bare-large.mjs SCENARIO, where SCENARIO is one of these:
// - `agreement NODES ROUNDS`: async-crash, mean, f = 3, delays of 0 to 20 ms, with an event queue
// - `graph NODES`: push gossip on a random graph of mean degree 8, stop: {heard: 10}
// - `spec NODES`: examples/million.yaml
//
// Prints one line of JSON. `seconds` is the total CPU time of the process, and `workSeconds` excludes Node's startup.

let state = 0x2545f491;
/** Marsaglia's xorshift, in [0, 1). */
function random() {
  state ^= state << 13;
  state ^= state >>> 17;
  state ^= state << 5;
  return (state >>> 0) / 0x100000000;
}
const below = (n) => Math.floor(random() * n);

/** A binary heap of integers, ordered by time. */
class Heap {
  size = 0;
  constructor(capacity) {
    this.times = new Float64Array(capacity);
    this.items = new Int32Array(capacity);
  }
  push(time, item) {
    const { times, items } = this;
    let at = this.size++;
    for (let up = (at - 1) >> 1; at > 0 && times[up] > time; at = up, up = (at - 1) >> 1) {
      times[at] = times[up];
      items[at] = items[up];
    }
    times[at] = time;
    items[at] = item;
  }
  pop() {
    const { times, items } = this;
    const first = items[0];
    const size = --this.size;
    const time = times[size];
    let at = 0;
    for (let child = 1; child < size; at = child, child = 2 * at + 1) {
      if (child + 1 < size && times[child + 1] < times[child]) child++;
      if (times[child] >= time) break;
      times[at] = times[child];
      items[at] = items[child];
    }
    times[at] = time;
    items[at] = items[size];
    return first;
  }
}

/**
 * Simulates agreement with one event per message. Each message gets a link latency, which preserves FIFO order, plus a
 * random delay, which can reorder messages.
 */
function agreement(n, rounds) {
  const quorum = n - 3;
  const held = new Float64Array((rounds + 1) * n); // Indexed by round and node.
  const inbox = new Float64Array(rounds * n * quorum);
  const filled = new Int32Array(rounds * n);
  const roundOf = new Int32Array(n).fill(-1);
  const lastAt = new Float64Array(n * n);
  const queue = new Heap(n + rounds * n * n);
  let [sent, received] = [0, 0];
  const begin = (node, round, value, now) => {
    roundOf[node] = round;
    const place = round * n + node;
    held[place] = value;
    if (round === rounds) return;
    inbox[place * quorum] = value;
    for (let to = 0; to < n; to++) {
      if (to === node) continue;
      const at = (lastAt[node * n + to] = Math.max(lastAt[node * n + to], now + random()));
      queue.push(at + 20 * random(), place * n + to);
      sent++;
    }
  };
  const advance = (node, now) => {
    for (let r = roundOf[node]; r >= 0 && r < rounds && filled[r * n + node] === quorum - 1; r++) {
      const values = inbox.subarray((r * n + node) * quorum, (r * n + node + 1) * quorum);
      values.sort();
      let sum = 0;
      for (let i = 0; i < quorum; i++) sum += values[i];
      begin(node, r + 1, sum / quorum, now);
    }
  };
  for (let node = 0; node < n; node++) queue.push(random(), ~node);
  while (queue.size > 0) {
    const now = queue.times[0];
    const event = queue.pop();
    if (event < 0) {
      begin(~event, 0, random(), now);
      advance(~event, now);
      continue;
    }
    const to = event % n;
    const source = (event - to) / n;
    const place = source - (source % n) + to;
    received++;
    if (filled[place] === quorum - 1) continue;
    inbox[place * quorum + ++filled[place]] = held[source];
    advance(to, now);
  }
  const [inputs, decisions] = [
    held.subarray(0, n).toSorted(),
    held.subarray(rounds * n).toSorted(),
  ];
  const spread = decisions[n - 1] - decisions[0];
  const isValid = decisions[0] >= inputs[0] && decisions[n - 1] <= inputs[n - 1];
  const allowed = (3 / quorum) ** rounds + 1e-15;
  if (!isValid || spread > allowed || sent !== received || roundOf.some((r) => r !== rounds))
    throw new Error('no agreement');
  return { sent, spread };
}

/**
 * Simulates push gossip on a random graph. Nodes take turns in random order until none of those still spreading the
 * rumor has an uninformed neighbor.
 */
function graph(n) {
  const ends = [];
  const start = new Int32Array(n + 1);
  const scale = 1 / Math.log(1 - 8 / n);
  for (let i = 1, j = -1; ;) {
    j += 1 + Math.floor(Math.log(1 - random()) * scale);
    while (j >= i && i < n) j -= i++;
    if (i >= n) break;
    ends.push(i, j);
    start[i + 1]++;
    start[j + 1]++;
  }
  for (let i = 0; i < n; i++) start[i + 1] += start[i];
  const next = start.slice();
  const neighbours = new Int32Array(ends.length);
  for (let e = 0; e < ends.length; e++) neighbours[next[ends[e]]++] = ends[e ^ 1];
  const heard = new Int32Array(n);
  const tellers = new Int32Array(n);
  const frontier = [0];
  const canSpread = (node) => {
    if (heard[node] >= 10) return false;
    for (let e = start[node]; e < start[node + 1]; e++) if (heard[neighbours[e]] === 0) return true;
    return false;
  };
  heard[0] = 1;
  let [telling, knowing, sent, rounds] = [1, 1, 0, 0];
  for (; ; rounds++) {
    while (frontier.length > 0 && !canSpread(frontier.at(-1))) frontier.pop();
    if (frontier.length === 0) return { sent, rounds, missed: n - knowing };
    for (let i = 0, turns = telling; i < turns; i++) {
      const drawn = i + below(turns - i);
      const node = tellers[drawn];
      tellers[drawn] = tellers[i];
      tellers[i] = node;
      const to = neighbours[start[node] + below(start[node + 1] - start[node])];
      sent++;
      if (heard[to]++ > 0) continue;
      tellers[telling++] = to;
      frontier.push(to);
      knowing++;
    }
    let kept = 0;
    for (let i = 0; i < telling; i++) if (heard[tellers[i]] < 10) tellers[kept++] = tellers[i];
    telling = kept;
  }
}

/** Infect-and-die gossip with 8 distinct peers, replies, 10% message loss, and 1,000 crashed nodes. */
function spec(n) {
  const [FAN_OUT, KNOWS, DEAD] = [8, 1, 2];
  const states = new Uint8Array(n);
  states[0] = KNOWS;
  for (let dead = 0; dead < 1000;) {
    const node = below(n);
    if (states[node] === 0) [states[node], dead] = [DEAD, dead + 1];
  }
  const order = new Int32Array(n);
  const drawn = new Int32Array(FAN_OUT);
  let [knowing, sent, received] = [1, 0, 0];
  for (let turn = 0; turn < knowing; turn++) {
    for (let k = 0; k < FAN_OUT;) {
      const to = below(n);
      let isNew = to !== order[turn];
      for (let i = 0; i < k; i++) if (drawn[i] === to) isNew = false;
      if (!isNew) continue;
      drawn[k++] = to;
      sent++;
      if (random() < 0.1 || states[to] === DEAD) continue;
      sent++; // The reply.
      received += random() < 0.1 ? 1 : 2;
      if (states[to] === KNOWS) continue;
      states[to] = KNOWS;
      order[knowing++] = to;
    }
  }
  return { sent, received, missed: n - 1000 - knowing };
}

const [name, ...sizes] = process.argv.slice(2);
const run = { agreement, graph, spec }[name];
if (run === undefined)
  throw new Error('usage: bare-large.mjs agreement NODES ROUNDS | graph NODES | spec NODES');
const secondsOf = ({ user, system }) => (user + system) / 1e6;
const before = process.cpuUsage();
const found = run(...sizes.map(Number));
const [seconds, workSeconds] = [secondsOf(process.cpuUsage()), secondsOf(process.cpuUsage(before))];
const mib = process.resourceUsage().maxRSS >> 10;
console.log(JSON.stringify({ ...found, seconds, workSeconds, mib }));
