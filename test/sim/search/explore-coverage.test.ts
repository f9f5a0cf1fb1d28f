/** Regression tests for runs that a model checker can easily miss, and for state spaces that are hard to exhaust. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run, type ExperimentInput, type Explored } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { expectMentions } from '../../support/facts.ts';

function expectViolation({ verdict, violation }: Explored, check: string): void {
  expect(verdict).to.equal('fail');
  expectMentions(violation?.text ?? '', check);
}

async function expectBothToFail(experiment: ExperimentInput, check: string): Promise<void> {
  expectViolation(explore(experiment), check);
  const { checks } = await run(experiment);
  expect(checks.find(({ name }) => name === check)?.verdict).to.equal('fail');
}

/** A node that ticks three times. Its invariant fails if the request arrives after exactly `forbidden` ticks. */
const ticking = (forbidden: number): string => `
export default {
  state: () => ({ ticks: 0, servedAt: null }),
  start: (node) => node.after(10, 'tick'),
  timer(node) {
    if (++node.state.ticks < 3) node.after(10, 'tick');
  },
  request(node, request) {
    node.state.servedAt = node.state.ticks;
    node.answer(request, 'ok');
  },
  invariants: { ready: ({ nodes }) => nodes.every(({ state }) => state.servedAt !== ${forbidden}) },
};`;

const requestAt = (atMs: number): object => ({ requests: [{ atMs, node: 'n1', name: 'get' }] });

/** n2 saves that it received the outcome, but not the outcome itself, so it decides differently after a restart. */
const LAST_DECIDER = `
export default {
  start(node, saved) {
    if (node.self === 'n1') {
      node.decide('commit');
      node.after(10, 'tell');
    } else if (saved) {
      node.state.done = true;
      node.decide('abort');
    }
  },
  timer(node) {
    node.send('n2', 'commit');
    node.after(10, 'tell');
  },
  message(node, outcome) {
    if (node.state.done) return;
    node.state.done = true;
    node.decide(outcome);
    node.save('heard');
  },
};`;

describe('the model checker', () => {
  const protocol = inlineProtocols();

  for (const atMs of [0, 50]) {
    it(`tries delivering a request before, between, and after the timers (scheduled at ${atMs} ms)`, () => {
      for (const ticks of [0, 1, 2, 3])
        expectViolation(explore(protocol(ticking(ticks), { protocol: requestAt(atMs) })), 'ready');
      expect(explore(protocol(ticking(4), { protocol: requestAt(atMs) })).verdict).to.equal('pass');
    });
  }

  it('finds a violation that occurs when a pause lets a request arrive before a timer fires', () => {
    const faults = { schedule: [{ fault: 'pause', nodes: ['n1'], atMs: 5, forMs: 100 }] };
    return expectBothToFail(protocol(ticking(1), { protocol: requestAt(50), faults }), 'ready');
  });

  it('finds a violation that occurs when the last node to decide restarts', () => {
    const faults = {
      schedule: [{ fault: 'restart', nodes: ['n2'], atMs: 1, after: 'save', forMs: 5 }],
    };
    return expectBothToFail(protocol(LAST_DECIDER, { faults }), 'integrity');
  });

  it("doesn't fail the gossip coverage check when a crash disconnects a line topology", () => {
    const found = explore(
      {
        experiment: 'gossip',
        nodes: { count: 4 },
        gossip: { mode: 'spec', topology: 'line', fanOut: 3, messages: { count: 1 } },
      },
      { seed: 1, crashes: 1 },
    );
    expect(found.verdict).to.equal('unknown');
    expect(found.stoppedBy).to.equal(undefined);
    expect(found.covered).to.deep.include({ crashes: 1, checks: ['exactly-once'] });
    expectMentions(found.leftOut.join(' '), 'coverage');
  });
});

interface HidingPlace {
  readonly declarations?: string;
  /** The initial value of `state.it`. */
  readonly initial?: string;
  /** An expression that increments a counter and returns the new count. */
  readonly increment: string;
}

const HIDING_PLACES: Readonly<Record<string, HidingPlace>> = {
  'symbols without descriptions': {
    declarations: 'const PHASES = [Symbol(), Symbol(), Symbol(), Symbol(), Symbol()];',
    initial: 'PHASES[0]',
    increment: 'PHASES.indexOf((state.it = PHASES[PHASES.indexOf(state.it) + 1]))',
  },
  'a private field of an Array subclass': {
    declarations: 'class Log extends Array { #count = 0; next() { return ++this.#count; } }',
    initial: 'new Log()',
    increment: 'state.it.next()',
  },
  'a non-enumerable property of a function': {
    declarations: `function helper() {}
      Object.defineProperty(helper, 'count', { value: 0, writable: true });`,
    increment: '++helper.count',
  },
  'the prototype of a class without instances': {
    declarations: 'class Unused {} Unused.prototype.count = 0;',
    increment: '++Unused.prototype.count',
  },
  'a static field of an anonymous base class': {
    declarations: 'class Derived extends (class { static count = 0; }) {}',
    increment: '++Object.getPrototypeOf(Derived).count',
  },
  'a closure that only a setter holds': {
    declarations: `function makeSink() {
      let count = 0;
      return { set next(box) { box.count = ++count; } };
    }`,
    initial: 'makeSink()',
    increment: '(state.it.next = {}).count',
  },
  'an array with as many holes as extra properties': {
    initial: 'Object.assign([, 1], { count: 0 })',
    increment: '++state.it.count',
  },
};

/** A node that throws on its fourth tick. If the checker can't see the counter, it sees a harmless loop instead. */
const counting = ({ declarations = '', initial = 'null', increment }: HidingPlace): string => `
${declarations}
export default {
  state: () => ({ it: ${initial} }),
  start: (node) => node.after(10, 'tick'),
  timer(node) {
    const { state } = node;
    if (${increment} === 4) throw new Error('fourth tick');
    node.after(10, 'tick');
  },
};`;

describe('model checker states that differ only in hidden data', () => {
  const protocol = inlineProtocols();
  const fields = { nodes: { count: 1 }, protocol: { forMs: 100 } };

  for (const [name, place] of Object.entries(HIDING_PLACES)) {
    it(`aren't merged: ${name}`, () => {
      expectViolation(explore(protocol(counting(place), fields)), 'fourth tick');
    });
  }

  it('make the result inconclusive if the data is stored on a built-in object', () => {
    const increment = '(Math.ticks = (Math.ticks ?? 0) + 1)';
    const { verdict, leftOut } = explore(protocol(counting({ increment }), fields));
    expect(verdict).to.equal('unknown');
    expectMentions(leftOut.join(' '), 'Math.ticks');
  });
});

const GROWING_TERM = `
export default {
  state: () => ({ role: 'candidate', term: 0 }),
  start(node) {
    if (node.self === 'n2') node.after(150, 'election');
  },
  timer(node) {
    node.state.term += 1;
    node.after(node.pick([150, 300]), 'election');
  },
};`;

const HEARTBEAT = `
export default {
  start(node) {
    node.after(10, 'beat');
    node.after(5000, 'finale');
  },
  timer(node, name) {
    if (name === 'beat') return node.after(10, 'beat');
    node.cancel('beat');
    node.decide();
  },
};`;

describe('model checking that hits the state limit', () => {
  const protocol = inlineProtocols();

  it('names the node and the field that keep growing', () => {
    const found = explore(protocol(GROWING_TERM, { protocol: { forMs: 1000 } }), { states: 500 });
    expect(found).to.include({ verdict: 'unknown', stoppedBy: 'states' });
    expect(found.growth).to.include({ node: 'n2', field: 'state.term' });
    expect(found.growth?.localStates).to.be.within(100, 510);
  });

  it('attributes the state growth to timers when a short timer repeats while a long one is pending', () => {
    const found = explore(protocol(HEARTBEAT, { nodes: { count: 3 } }), { states: 20_000 });
    expect(found).to.include({ verdict: 'unknown', stoppedBy: 'states' });
    expect(found.growth).not.to.have.property('field');
    expectMentions(found.growth?.text ?? '', 'beat', 'finale');
  });
});

/** A node that runs the code in `start`. Its invariant fails if its timers fire in the `forbidden` order. */
const racing = (start: string, forbidden = 'never'): string => `
export default {
  state: () => ({ fired: '' }),
  start(node) {
    ${start};
  },
  timer(node, name) {
    node.state.fired += name;
  },
  invariants: { order: ({ nodes }) => nodes[0].state.fired !== '${forbidden}' },
};`;

describe("the model checker's handling of timer jitter", () => {
  const protocol = inlineProtocols();
  const exploreRace = (start: string, forbidden?: string): Explored =>
    explore(protocol(racing(start, forbidden), { nodes: { count: 1 }, protocol: { forMs: 1000 } }));

  for (const [name, start, possible, impossible] of [
    ['one timer', `node.after(100 + 50 * Math.random(), 'a')`, ['a'], ['aa']],
    [
      'a rounded duration',
      `node.after(10 + Math.floor(20 * node.random()), 'a'); node.after(40, 'b')`,
      ['ab'],
      ['ba'],
    ],
    [
      'two overlapping duration ranges',
      `node.after(10 + 20 * Math.random(), 'a'); node.after(25 + 20 * Math.random(), 'b')`,
      ['ab', 'ba'],
      [],
    ],
    [
      'two disjoint duration ranges',
      `node.after(10 + 10 * Math.random(), 'a'); node.after(30 + 10 * Math.random(), 'b')`,
      ['ab'],
      ['ba'],
    ],
    // The checker must find the order "acb", even though none of the durations that it samples falls between 54 and 56
    // ms.
    [
      'a duration range that spans two fixed timers',
      `node.after(54, 'a'); node.after(56, 'b'); node.after(100 * Math.random() + 1, 'c')`,
      ['cab', 'acb', 'abc'],
      ['ba', 'cba'],
    ],
  ] as const) {
    it(`explores possible firing orders and excludes impossible ones, given ${name}`, () => {
      for (const order of possible) expectViolation(exploreRace(start, order), 'order');
      for (const order of ['never', ...impossible])
        expect(exploreRace(start, order), order).to.deep.include({ verdict: 'pass', leftOut: [] });
    });
  }

  // Each forbidden order is impossible, but would look possible if the random number were treated as jitter.
  for (const [name, start, forbidden] of [
    ['is also stored in the state', `node.after(10 + (node.state.extra = Math.random()), 'a')`],
    ['is also emitted', `const r = Math.random(); node.after(10 + r, 'a'); node.emit('drew', r)`],
    ['is also saved', `const r = Math.random(); node.after(10 + r, 'a'); node.save(r)`],
    ["chooses a timer's name", `node.after(10, Math.random() < 0.5 ? 'a' : 'b')`],
    ['decides whether a timer is set', `if (Math.random() < 0.5) node.after(10, 'a')`],
    [
      'has no effect for any value that the checker samples',
      `if (Math.random() === 0.4321) node.state.isRare = true; node.after(10, 'a')`,
    ],
    [
      'changes the state for only some of its values',
      `const r = Math.random(); node.after(10 + 10 * r, 'a'); node.state.isRare = r > 0.2 && r < 0.3`,
    ],
    [
      'sets two timers',
      `const r = 50 * Math.random(); node.after(10 + r, 'a'); node.after(20 + r, 'b')`,
      'ba',
    ],
    [
      'chooses between two durations',
      `node.after(100, 'a'); node.after(200, 'b'); node.after(Math.random() < 0.5 ? 10 : 500, 'c')`,
      'acb',
    ],
  ] as const) {
    it(`is inconclusive when the random number ${name}`, () => {
      const { verdict, leftOut } = exploreRace(start, forbidden);
      expect(verdict).to.equal('unknown');
      expectMentions(leftOut.join(' '), 'node.pick');
    });
  }
});
