/** What an experiment may do to a protocol of the user's own: lies of any kind, faults at random times, deadlines. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorText } from '../../../pkg/core/errors.ts';
import { loadConfig } from '../../../pkg/config/load.ts';
import { explore, run, search } from '../../../pkg/lab/index.ts';
import { expectTold } from '../../support/facts.ts';
import { protocolRunner, saidBy } from '../../support/experiments/own-protocol.ts';
import { hunt } from '../../support/experiments/search.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** n1 gives an order, and the others obey whatever they hear first. */
const GENERALS = `export default {
  start(node) {
    if (node.self === 'n1') { node.broadcast({ order: 'attack' }); node.decide('attack'); }
  },
  message: (node, { order }) => node.state.order ??= node.decide(order) ?? order,
  state: () => ({}),
};`;

const SAME = `export default {
  checks: {
    same: ({ living }) => new Set(living.map(({ decision }) => decision)).size === 1,
  },
};`;

const lying = (file: string): object => ({
  liars: { nodes: ['n1'], strategy: { file: `./${file}` } },
});

describe('a liar of the user', () => {
  const simulate = protocolRunner();
  const withLiar = (liar: string, protocol: object = {}) =>
    simulate(GENERALS, {
      protocol: { f: 1, checks: './same.mjs', ...protocol },
      nodes: { count: 4 },
      faults: lying('liar.mjs'),
      files: { 'liar.mjs': liar, 'same.mjs': SAME },
    });

  it('decides what each peer hears, and its lies are counted', async () => {
    const result = await withLiar(`export default {
      send: (node, message, to) => node.send(to, to === 'n2' ? { order: 'retreat' } : message),
    };`);
    expect(saidBy(result, 'same')).to.match(/^fail/);
    expect(result.faults[0]).to.include({ kind: 'liar', node: 'n1', strategy: 'own', lies: 1 });
  });

  it('tells no lie with what only comes late', async () => {
    const result = await withLiar(`export default {
      send: (node, message, to) => node.sendLater(30, to, message),
    };`);
    expect(saidBy(result, 'same')).to.match(/^pass/);
    expect(result.faults[0]?.lies).to.equal(0);
  });

  for (const [what, args, ...tells] of [
    ['to a node that is no neighbour', `1, 'n3', message`, 'node.sendLater', 'n3', 'n2'],
    ['to itself', '1, node.self, message', 'node.sendLater', 'n2'],
    ['after a delay that is no number', 'undefined, to, message', 'node.sendLater', 'undefined'],
    ['what no link would carry', `1, to, 'x'.repeat(20e6)`, 'network.frameBytesMax'],
  ] as const) {
    it(`cannot send later ${what}`, async () => {
      const liar = `export default { send: (node, message, to) => node.sendLater(${args}) };`;
      const said = saidBy(await withLiar(liar, { topology: 'line' }), 'no-errors');
      expect(said).to.match(/^fail/);
      expectTold(said, 'liar.mjs:1', ...tells);
    });
  }

  it('sends at once what is overdue', async () => {
    const result = await withLiar(`export default {
      send: (node, message, to) => node.sendLater(-5, to, message),
    };`);
    expect(result.nodes[1]?.decision).to.equal('attack');
  });

  it('is told of its own mistakes, with their place', async () => {
    const result = await withLiar(`export default {
      send(node, message, to) {
        node.send(to, message.order.missing.length);
      },
    };`);
    expect(saidBy(result, 'no-errors')).to.match(/^fail/);
    expectTold(saidBy(result, 'no-errors'), 'n1', 'liar.mjs:3');
  });

  it('is refused when it never sends', async () => {
    const refused = await withLiar('export default { message() {} };').then(
      () => 'nothing',
      errorText,
    );
    expectTold(refused, 'liar.mjs', 'send');
  });
});

describe('checks beside a protocol', () => {
  const simulate = protocolRunner();

  it('see what a run cost, and say when it went wrong', async () => {
    const result = await simulate(GENERALS, {
      files: {
        'judge.mjs': `export default {
          checks: {
            cheap: ({ traffic }) => traffic.sent === 2,
            never: () => ({ text: 'too late', at: 12, node: 'n2' }),
          },
        };`,
      },
      protocol: { checks: './judge.mjs' },
    });
    expect(saidBy(result, 'cheap')).to.match(/^pass/);
    expect(saidBy(result, 'never')).to.match(/^fail/);
    expectTold(saidBy(result, 'never'), 12, 'n2', 'too late');
  });

  it('look at every state that a program in another language shows', async () => {
    const result = await simulate(
      `#!/usr/bin/env python3
import json, sys
count = 0
for line in sys.stdin:
    event = json.loads(line)["event"]
    effects = []
    if event["kind"] == "start":
        effects = [{"after": 10, "timer": "tick"}]
    if event["kind"] == "timer":
        count += 1
        effects = [{"decide": count}] if count == 3 else [{"after": 10, "timer": "tick"}]
    print(json.dumps({"effects": effects, "state": {"count": count}}), flush=True)
`,
      {
        protocol: { checks: './few.mjs' },
        files: {
          'few.mjs': `export default {
            invariants: { few: ({ nodes }) => nodes.every(({ state }) => state.count < 3) },
          };`,
        },
      },
    );
    expect(saidBy(result, 'few')).to.match(/^fail/);
    expectTold(saidBy(result, 'few'), 'timer tick');
  });
});

/** A node counts its steps, and saves each number before it tells it. */
const COUNTER = `export default {
  state: () => ({ count: 0 }),
  start(node, saved) {
    node.state.count = saved ?? 0;
    node.after(5, 'tick');
  },
  timer(node) {
    node.state.count += 1;
    if (node.settings.forgets !== true) node.save(node.state.count);
    node.broadcast(node.state.count);
    node.after(5, 'tick');
  },
  message: (node, count, from) => node.emit('told', { count, from }),
  checks: {
    'no number twice'({ facts }) {
      const told = facts.filter(({ node }) => node === 'n3').map(({ data }) => data.from + data.count);
      return new Set(told).size === told.length;
    },
  },
};`;

describe('faults at random times', () => {
  const simulate = protocolRunner();
  const counting = (protocol: object, seed: number) =>
    simulate(COUNTER, {
      protocol: { forMs: 300, f: 1, ...protocol },
      faults: { random: { restarts: 4, partitions: 1, forMs: 200, lastMs: 20 } },
      seed,
    });

  it('spare what is saved in time, and find what is not', async () => {
    for (let seed = 1; seed <= 10; seed++)
      expect(saidBy(await counting({}, seed), 'no number twice')).to.match(/^pass/);
    const forgetful = await counting({ settings: { forgets: true } }, 1);
    expect(saidBy(forgetful, 'no number twice')).to.match(/^fail/);
  });

  it('stand in the result as a schedule, which gives the same run', async () => {
    const first = await counting({}, 7);
    const again = await run(first.config, { engine: 'sim' });
    const kinds = first.faults.map(({ kind }) => kind);
    expect(kinds).to.include.members(['restart', 'partition']);
    expect(again.faults).to.deep.equal(first.faults);
    expect(again.traffic).to.deep.equal(first.traffic);
  });
});

describe('a deadline for answers', () => {
  const simulate = protocolRunner();
  const answering = (ms: number) =>
    simulate(
      `export default {
        state: () => ({}),
        request(node, { id }) { node.after(${ms}, String(id)); },
        timer: (node, id) => node.answer({ id: Number(id) }),
      };`,
      { protocol: { answerMs: 100, requests: [{ atMs: 10, node: 'n1', name: 'ping' }] } },
    );

  it('is met, or the check names the request', async () => {
    expect(saidBy(await answering(90), 'termination')).to.match(/^pass/);
    const late = await answering(110);
    expect(saidBy(late, 'termination')).to.match(/^fail/);
    expectTold(saidBy(late, 'termination'), 'n1', 'ping', 100);
  });

  it('ends a run in which nothing is answered', async () => {
    const never = await answering(1e6);
    expect(saidBy(never, 'termination')).to.match(/^fail/);
    expect(never.timing.runMs).to.be.below(1000);
  });
});

describe('a fault in the middle of a step', () => {
  const simulate = protocolRunner();

  it('also strikes a node whose answer ends the run', async () => {
    const result = await simulate(
      `export default {
        request(node, request) { node.answer(request); node.broadcast('done'); },
        message() {},
      };`,
      {
        protocol: { f: 1, requests: [{ atMs: 10, node: 'n1', name: 'ping' }] },
        faults: {
          schedule: [{ fault: 'restart', nodes: ['n1'], atMs: 5, after: 'answer', forMs: 1 }],
        },
      },
    );
    // What it was still to send is lost, and the accounts say so.
    expect(result.faults.map(({ kind }) => kind)).to.include('restart');
    expect(result.traffic.sent).to.equal(0);
    expect(saidBy(result, 'accounting')).to.match(/^pass/);
  });
});

/** n1 counts to five, and n2 listens. */
const counts = (from: string): string => `export default {
  state: () => ({ last: 0 }),
  start(node) { if (node.self === 'n1') for (let i = 1; i <= 5; i++) node.send('n2', i); },
  message(node, i) { node.emit('next', ${from}); node.state.last = i; },
  checks: { ordered: ({ facts }) => facts.every(({ data }) => data) },
};`;

describe('links that keep the order', () => {
  const simulate = protocolRunner();
  const folder = temporaryFolders();
  const inOrder = async (ordered: boolean) => {
    const result = await simulate(
      `export default {
        state: () => ({}),
        start(node) { for (let i = 0; i < 20; i++) node.broadcast(i); },
        message(node, i, from) { node.emit('next', i === (node.state[from] = (node.state[from] ?? -1) + 1)); },
        checks: { ordered: ({ facts }) => facts.every(({ data }) => data) },
      };`,
      { protocol: { forMs: 200 }, network: { delayMs: { min: 1, max: 20 }, ordered } },
    );
    return saidBy(result, 'ordered').slice(0, 4);
  };

  it('let no message overtake another one', async () => {
    expect([await inOrder(true), await inOrder(false)]).to.deep.equal(['pass', 'fail']);
  });

  it('are named when a failure needs messages that overtake each other', async () => {
    const needs = async (code: string): Promise<boolean | undefined> => {
      writeFileSync(join(base, 'mine.mjs'), code);
      const text = JSON.stringify({
        experiment: 'protocol',
        protocol: { file: './mine.mjs', forMs: 100 },
        nodes: { count: 2 },
        network: { delayMs: { min: 1, max: 20 } },
      });
      const config = loadConfig({ file: join(base, 'x.yaml'), text, overrides: { engine: 'sim' } });
      return (await hunt({ config, check: 'ordered' }))?.needsOvertaking;
    };
    const base = folder();
    expect(await needs(counts('i === node.state.last + 1'))).to.equal(true);
    expect(await needs(counts('i < 5'))).to.equal(undefined);
  });
});

const LATE = `export default {
  start(node) { if (node.random() < 0.1) node.broadcast('late'); else node.decide(1); },
  message(node) { node.emit('heard'); },
  checks: { fine: ({ facts }) => facts.length === 0 },
};`;

describe('searches from a program', () => {
  const folder = temporaryFolders();
  const experiment = (code: string, more: object = {}) => {
    const file = join(folder(), 'mine.mjs');
    writeFileSync(file, code);
    return { experiment: 'protocol', protocol: { file }, nodes: { count: 3 }, ...more } as const;
  };

  it('return the smallest experiment that fails, which runs as it is', async () => {
    const found = await search(experiment(LATE), { runs: 100, seed: 1, check: 'fine' });
    expect(found.verdict).to.equal('fail');
    expect(found.failure?.check).to.equal('fine');
    const again = await run(found.failure!.experiment, { engine: 'sim' });
    expect(again.checks.find(({ name }) => name === 'fine')?.verdict).to.equal('fail');
  });

  it('end unknown when no run has seen what some run should see', async () => {
    const calm = `export default {
      start: (node) => node.decide(1),
      sometimes: { 'an election': ({ facts }) => facts.length > 0 },
    };`;
    const found = await search(experiment(calm), { runs: 5, seed: 1 });
    expect(found.verdict).to.equal('unknown');
    expect(found.seen).to.deep.equal({ 'an election': 0 });
  });

  it('draw a way to lie for each seed, unless the experiment names one', async () => {
    const believes = `export default {
      start: (node) => node.broadcast({ value: node.input }),
      message: (node, { value }) => node.state.value ??= node.decide(value) ?? value,
      state: () => ({}),
      checks: { honest: ({ living }) => living.every(({ decision }) => decision % 10 === 0) },
    };`;
    const inputs = { nodes: { count: 3, inputs: [10, 20, 30] } };
    const liars = { faults: { liars: { nodes: ['n1'] } } };
    const more = { ...inputs, ...liars };
    const base = experiment(believes, more);
    const found = await search(
      { ...base, protocol: { ...base.protocol, f: 1 } },
      { runs: 60, seed: 1, check: 'honest', shrink: false },
    );
    const { experiment: failing } = found.failure!;
    if (failing.experiment !== 'protocol') throw new Error('it is a protocol');
    expect(failing.faults.liars?.strategy).to.be.oneOf(['alter', 'forge']);
  });

  it('try all orders of a few events', () => {
    const order = `export default {
      start: (node) => { if (node.self !== 'n3') node.send('n3', node.self); else return; node.decide(0); },
      message: (node, from) => node.decide(from),
      checks: { first: ({ living }) => living.every(({ decision }) => decision !== 'n2') },
    };`;
    const found = explore(experiment(order), { seed: 1 });
    expect(found.verdict).to.equal('fail');
    expect(found.violation?.path.length).to.be.above(2);
  });
});
