/** Random faults in waves, and faults that are aimed at the node that last emitted an event. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { run, search } from '../../../pkg/lab/index.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { protocolExperiments } from '../../support/experiments/protocol-files.ts';
import { expectMentions } from '../../support/facts.ts';

const IDLE = 'export default { start() {}, message() {} };';

const SEEDS = Array.from({ length: 60 }, (_, index) => index + 1);

const configOf = (experiment: object) =>
  loadConfig({ file: 'x.yaml', text: JSON.stringify(experiment) });

describe('waves of faults', () => {
  const { javascript } = protocolExperiments();

  async function schedulesOf(random: object) {
    const experiment = javascript(IDLE, { faults: { random } });
    const config = configOf(experiment);
    const schedules = [];
    for (const seed of SEEDS) schedules.push((await simRunner(true)(config, seed)).plan.schedule);
    return schedules;
  }

  it('exceed the counts, and are aimed in most seeds', async () => {
    const schedules = await schedulesOf({ pauses: 1, waves: true });
    expect(Math.max(...schedules.map(({ length }) => length))).to.be.above(8);
    const aimed = schedules.filter((faults) => faults.some(({ isAimed }) => isAimed));
    expect(aimed).to.have.length.within(20, 50);
  });

  for (const [random, kinds] of [
    [{ pauses: 2, restarts: 1 }, ['pause', 'restart']],
    [
      { all: 5, pauses: 0, restarts: 0, crashes: 0, clockJumps: 0, cuts: 0, delays: 0 },
      ['partition'],
    ],
  ] as const)
    it(`use only ${kinds.join(' and ')} faults, given ${JSON.stringify(random)}`, async () => {
      const faults = (await schedulesOf({ ...random, waves: true })).flat();
      expect([...new Set(faults.map(({ action }) => action.kind))]).to.have.members(kinds);
    });

  it('last no longer than lastMs', async () => {
    const faults = (
      await schedulesOf({ pauses: 1, partitions: 1, lastMs: 20, waves: true })
    ).flat();
    expect(Math.max(...faults.map(({ forMs = Infinity }) => forMs))).to.equal(20);
  });

  it('never crash more than f nodes', async () => {
    const crashes = (await schedulesOf({ all: 5, crashes: 1, waves: true })).map(
      (faults) =>
        faults.flatMap(({ action, nodes }) => (action.kind === 'crash' ? nodes : [])).length,
    );
    expect(Math.max(...crashes)).to.equal(1);
  });

  it('leave the other seeds as they are', async () => {
    const [plain, off, on] = [
      await schedulesOf({ all: 5 }),
      await schedulesOf({ all: 5, waves: false }),
      await schedulesOf({ all: 5, waves: true }),
    ].map((schedules) => schedules.map((faults) => JSON.stringify(faults)));
    expect(off).to.deep.equal(plain);
    expect(on!.filter((faults, index) => faults === plain![index])).to.have.length.within(7, 25);
  });

  it('are rejected if no type of fault can come in waves', () => {
    const faults = { random: { crashes: 1, waves: true } };
    expect(() => configOf(javascript(IDLE, { faults }))).to.throw(
      /faults\.random\.waves[^]*faults\.random\.all/,
    );
  });
});

const pause = (more: object) => ({
  faults: { schedule: [{ fault: 'pause', nodes: ['n1'], aimed: true, ...more }] },
});

describe('an aimed fault', () => {
  const { javascript } = protocolExperiments();

  /** Pauses n3 for longer than a request's deadline. The silent node never responds. */
  async function verdictsWith(silent: string, fault: object) {
    const code = `export default {
      start(node) { if (node.self === 'n3') node.emit('leader'); },
      request(node, { id }) { if (node.self !== '${silent}') node.answer({ id }, null); },
      message() {},
    };`;
    const { checks } = await run(javascript(code, pause({ atMs: 100, forMs: 800, ...fault })), {
      set: {
        'protocol.requests': [{ atMs: 200, node: silent, name: 'ping' }],
        'protocol.answerMs': 300,
      },
    });
    return checks.map(({ verdict }) => verdict);
  }

  it('excuses the node that it hit, and not the one in the schedule', async () => {
    const named = { nodes: ['n3'], aimed: false };
    const [excused, blamed] = [await verdictsWith('n3', {}), await verdictsWith('n1', {})];
    expect(excused).to.deep.equal(await verdictsWith('n3', named));
    expect(blamed).to.deep.equal(await verdictsWith('n1', named));
    expect([excused.includes('fail'), blamed.includes('fail')]).to.deep.equal([false, true]);
  });

  for (const fault of ['partition', 'split'])
    it(`cuts off the node that it hit, and not the one in the schedule (${fault})`, async () => {
      const code = `export default {
        state: () => ({ got: 0 }),
        start(node) { if (node.self === 'n3') node.emit('leader'); node.after(150, 'go'); },
        timer: (node) => node.broadcast(1),
        message(node) { node.state.got += 1; },
      };`;
      const experiment = javascript(code, pause({ fault, atMs: 100, forMs: 100 }));
      const { nodes } = await run<'protocol'>(experiment as never);
      expect(nodes.map(({ state }) => state)).to.deep.equal([{ got: 1 }, { got: 1 }, { got: 0 }]);
    });

  it('names its node in a shrunk test case, which still fails', async () => {
    const code = `export default {
      start(node) { if (node.input === 3) node.emit('leader'); node.after(120, 'due'); },
      timer(node) { node.state.isLate = node.input === 3 && node.now > 140; },
      message() {},
      invariants: { prompt: ({ nodes }) => nodes.every(({ state }) => !state.isLate) },
      needs: ({ n }) => n >= 3 || 'three nodes',
    };`;
    const { failure } = await search(javascript(code, pause({ atMs: 100, forMs: 100 })), {
      runs: 1,
      jobs: 1,
    });
    const [entry] = failure!.experiment.faults.schedule;
    expect(entry).to.deep.include({ nodes: ['n3'] });
    expect(entry).to.not.have.property('aimed');
    expect((await run(failure!.experiment)).verdict).to.equal('fail');
  });

  it('is rejected outside a custom protocol', () => {
    const experiment = { experiment: 'gossip', nodes: { count: 3 }, ...pause({ atMs: 1 }) };
    let message = '';
    try {
      configOf(experiment);
    } catch (error) {
      message = String(error);
    }
    expectMentions(message, 'aimed', 'custom protocols');
  });
});
