/** Cases whose verdict depends on a long wait, which their handlers can count with one timer or with ticks. */

/** Each style defines `wait(node, ms)`, and `isDue(node, name)`, which says whether a timer ends that wait. */
export const WAIT_STYLES = {
  'one timer': `const wait = (node, ms) => node.after(ms, 'due');
    const isDue = (node, name) => name === 'due';`,
  'counted ticks': `const wait = (node, ms) => { node.state.left = ms; node.after(100, 'tick'); };
    const isDue = (node, name) => name === 'tick' && ((node.state.left -= 100) <= 0 || void node.after(100, 'tick'));`,
  'a polled clock': `const wait = (node, ms) => { node.state.dueAt = node.now + ms; node.after(50, 'tick 0'); };
    const isDue = (node, name) => name.startsWith('tick') && (node.now >= node.state.dueAt || void node.after(50, 'tick ' + node.now));`,
};

export interface WaitCase {
  readonly verdict: 'pass' | 'fail';
  /** What the summary or a check says. */
  readonly summary: string;
  readonly handlers: string;
  readonly experiment: (file: string) => object;
}

const restart = { schedule: [{ fault: 'restart', nodes: ['n2'], atMs: 20, forMs: 10 }] };

const protocol =
  (faults = {}) =>
  (file: string) => ({ experiment: 'protocol', protocol: { file }, faults });

const gossip =
  (mode: object, faults = {}) =>
  (file: string) => ({
    experiment: 'gossip',
    gossip: { mode: { file, ...mode }, messages: { count: 1, from: ['n1'] } },
    faults,
  });

const forwardsAfter = (ms: number): string => `
  learned(node, rumor, from) { if (from === undefined) { node.state.rumor = rumor; wait(node, ${ms}); } },
  timer(node, name) { if (isDue(node, name)) for (const peer of node.peers) node.tell(peer, node.state.rumor); }`;

/** Only n1 and n2 ever wait, so any other node is idle. */
export const WAIT_CASES: Readonly<Record<string, WaitCase>> = {
  'a protocol with a lease of ten minutes': {
    verdict: 'pass',
    summary: 'decided 1',
    handlers: `start: (node) => (node.id === 'n1' ? wait(node, 600_000) : node.decide(1)),
      timer(node, name) { if (isDue(node, name)) node.decide(1); }`,
    experiment: protocol(),
  },
  'a protocol that changes its decision 15 s after a restart': {
    verdict: 'fail',
    summary: 'changed its decision',
    handlers: `start: (node, saved) => (saved === undefined ? node.decide(1) : wait(node, 15_000)),
      timer(node, name) { if (isDue(node, name)) node.decide(2); }`,
    experiment: protocol({ schedule: [{ ...restart.schedule[0], atMs: 0, after: 'decide' }] }),
  },
  'gossip that holds a rumor for 15 s': {
    verdict: 'pass',
    summary: 'reached all',
    handlers: forwardsAfter(15_000),
    experiment: gossip({}),
  },
  'reliable gossip that holds a rumor for ten minutes': {
    verdict: 'pass',
    summary: 'reached all',
    handlers: forwardsAfter(600_000),
    experiment: gossip({ reliable: true }),
  },
  'gossip that throws 15 s after a restart': {
    verdict: 'fail',
    summary: 'too late',
    handlers: `start(node, saved) { if (saved !== undefined) wait(node, 15_000); },
      learned(node, rumor, from) { if (from === undefined) { node.state.rumor = rumor; node.after(100, 'send'); } },
      timer(node, name) {
        if (name === 'send') for (const peer of node.peers) node.tell(peer, node.state.rumor);
        else if (isDue(node, name)) throw new Error('too late');
      }`,
    experiment: gossip({}, restart),
  },
};

/** Averaging has no timers, so it waits by counting its cycles. Every input is 5, and it estimates 0 until then. */
export const SLOW_AVERAGING = `export default {
  state: () => ({ cycles: 0 }),
  cycle: (node) => void node.state.cycles++,
  estimate: ({ state, input }) => (state.cycles > 300 ? input : 0),
};`;
