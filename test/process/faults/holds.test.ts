/** A `hold` fault keeps messages and crash notices from arriving until it ends, in both engines. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';

/** n1 sends 20 numbers to its peers, which list everything that arrives, and note when the first thing did. */
const LISTENER = `const hear = (node, what) => { node.state.heard.push(what); node.state.firstAt ??= node.now; };
export default {
  state: () => ({ heard: [], firstAt: null }),
  start(node, saved) { if (node.id === 'n1' && saved === undefined) for (let k = 0; k < 20; k++) node.broadcast(k); },
  message: hear,
  down: (node) => hear(node, 'down'),
  back: (node) => hear(node, 'back'),
};`;

const NUMBERS = Array.from({ length: 20 }, (_, k) => k);

const hold = (fields = {}) => ({ fault: 'hold', nodes: ['n2'], atMs: 0, forMs: 600, ...fields });

describe('a hold fault', () => {
  const inline = inlineProtocols();

  async function listen(engine: 'sim' | 'tcp', schedule: readonly object[], network = {}) {
    const fields = { protocol: { f: 1, settleMs: 200 }, nodes: { count: 3 }, network };
    const experiment = inline(LISTENER, { ...fields, faults: { schedule } });
    const { verdict, nodes } = await run<'protocol'>(experiment as never, { engine });
    expect(verdict).to.equal('pass');
    return nodes.map(({ state }) => state as { heard: unknown[]; firstAt: number });
  }

  for (const engine of ['sim', 'tcp'] as const) {
    it(`delivers everything when it ends, even if the sender has crashed (${engine})`, async () => {
      const crash = { fault: 'crash', nodes: ['n1'], atMs: 0, after: 'send', times: 40 };
      const [, n2, n3] = await listen(engine, [hold(), crash]);
      expect(n2!.heard).to.have.members([...NUMBERS, 'down']);
      expect(n2!.firstAt).to.be.at.least(600);
      expect(n3!.firstAt).to.be.below(n2!.firstAt);
    });

    it(`holds a notice, but never lets "back" overtake "down" (${engine})`, async () => {
      const restart = { fault: 'restart', nodes: ['n3'], atMs: 50, forMs: 10 };
      const [n1] = await listen(engine, [hold({ nodes: ['n3'] }), restart]);
      expect(n1!.heard).to.deep.equal(['down', 'back']);
      expect(n1!.firstAt).to.be.at.least(600);
    });

    longIf(engine === 'tcp')(`catches what an overlapping hold releases (${engine})`, async () => {
      const [, n2] = await listen(engine, [hold({ forMs: 300 }), hold({ atMs: 200, forMs: 400 })]);
      expect(n2!.heard).to.deep.equal(NUMBERS);
      expect(n2!.firstAt).to.be.at.least(600);
    });

    longIf(engine === 'tcp')(
      `reorders messages only if the links aren't ordered (${engine})`,
      async () => {
        const [, loose] = await listen(engine, [hold({ share: 0.5 })]);
        const [, ordered] = await listen(engine, [hold({ share: 0.5 })], { ordered: true });
        expect(loose!.heard).to.have.members(NUMBERS).but.not.ordered.members(NUMBERS);
        expect(ordered!.heard).to.deep.equal(NUMBERS);
      },
    );
  }

  it('keeps an ordered link in order when the shorter of two holds ends', async () => {
    const holds = [hold({ share: 0.5 }), hold({ share: 0.5, forMs: 300 })];
    const [, n2] = await listen('sim', holds, { ordered: true });
    expect(n2!.heard).to.deep.equal(NUMBERS);
  });

  it('counts the messages that it still holds when the run ends as received', async () => {
    const fields = { protocol: { forMs: 100 }, faults: { schedule: [hold()] } };
    const { nodes, traffic } = await run<'protocol'>(inline(LISTENER, fields) as never);
    expect(nodes[1]!.state).to.deep.include({ heard: [] });
    expect(traffic).to.include({ sent: 20, received: 20 });
  });

  it("doesn't wake a paused node, and loses what a restarted node's old process would have gotten", async () => {
    const pause = { fault: 'pause', nodes: ['n2'], atMs: 100, forMs: 700 };
    const restart = { fault: 'restart', nodes: ['n3'], atMs: 100, forMs: 10 };
    const [, n2, n3] = await listen('sim', [hold({ nodes: ['n1', 'n3'] }), pause, restart]);
    expect(n2).to.include({ firstAt: 800 });
    expect(n3!.heard).to.deep.equal([]);
  });

  const verdictIf = async (responds: boolean) => {
    const code = `export default {
        request: (node, { id }) => node.send('n2', id),
        message: (node, id) => ${responds} && node.answer({ id }, 1),
      };`;
    const protocol = { answerMs: 50, requests: [{ atMs: 10, node: 'n1', name: 'ping' }] };
    return (await run(inline(code, { protocol, faults: { schedule: [hold()] } }))).verdict;
  };

  it('excuses a late response, but not a missing one', async () => {
    expect([await verdictIf(true), await verdictIf(false)]).to.deep.equal(['pass', 'fail']);
  });

  for (const [atMs, verdict] of [
    [20, 'pass'],
    [100, 'fail'],
  ] as const)
    it(`gives "${verdict}" if it starts at ${atMs} ms, outlasts the run, and a response was due at 60 ms`, async () => {
      const code = `export default {
        request(node, { id }) { node.state.id = id; node.after(110, 'ask'); node.after(200, 'give up'); },
        timer: (node, name) => (name === 'ask' ? node.send('n2', 1) : node.answer(node.state, 1)),
        message() {},
      };`;
      const protocol = { answerMs: 50, requests: [{ atMs: 10, node: 'n1', name: 'ping' }] };
      const result = await run(inline(code, { protocol, faults: { schedule: [hold({ atMs })] } }));
      expect(result.verdict, result.summary).to.equal(verdict);
      expect(result.timing.runMs).to.be.below(600);
    });

  it("doesn't turn requests that never got a response into a pass by outlasting the run", async () => {
    const code = `export default {
      start(node) { node.after(50, 'beat'); },
      timer(node) { node.broadcast(1); node.after(50, 'beat'); },
      message() {},
      request(node, request) { if (request.name === 'first') node.answer(request, 1); },
    };`;
    const requests = ['first', 'second'].map((name) => ({ atMs: 20, node: 'n1', name }));
    const protocol = { answerMs: 100, forMs: 500, requests };
    const result = await run(inline(code, { protocol, faults: { schedule: [hold()] } }));
    expect(result.verdict, result.summary).to.equal('unknown');
  });

  it('is generated only by name, and ends in time for a run of fixed length', async () => {
    const code = `export default {
      state: () => ({ got: 0 }),
      start: (node) => node.broadcast(1),
      message(node) { node.state.got += 1; },
      checks: { delivered: ({ nodes }) => nodes.every(({ state }) => state.got === 1) },
    };`;
    const searchWith = (random: object) =>
      search(inline(code, { protocol: { forMs: 200 }, faults: { random } }), { runs: 50, jobs: 1 });
    const held = await searchWith({ delays: 5 });
    expect(held.verdict).to.equal('pass');
    expect(held.exercised.faults.hold?.effective).to.be.above(10);
    expect((await searchWith({ all: 5 })).exercised.faults).to.not.have.property('hold');
  });

  it('is rejected outside a custom protocol', async () => {
    const experiment = {
      experiment: 'gossip',
      nodes: { count: 3 },
      faults: { schedule: [hold()] },
    };
    expectMentions(String(await run(experiment as never).catch((error) => error)), 'delay');
  });
});
