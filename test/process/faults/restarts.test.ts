/** Restarts n2, or lets it join late, in every kind of experiment that allows it, in both engines, and at each stage of n2's work. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, type ExperimentInput } from '../../../pkg/lab/index.ts';
import { longIf } from '../../support/effort.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { expectMentions } from '../../support/facts.ts';
import { readTrace } from '../../support/processes/lab-process.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const fixture = (name: string): string => join(REPO_ROOT, 'test/fixtures/restarts', name);
const PYTHON = ['python3', join(REPO_ROOT, 'examples/protocol/murmuration.py')];

interface Kind {
  readonly experiment: object;
  /** The event with which n2 finishes its work, if it ever does. */
  readonly last?: string;
  /** For user code, which fails 300 ms after a restart. Built-in algorithms must not fail. */
  readonly isPlanted?: true;
  /** Whether the default suite skips TCP, because another row covers the same monitor and node. */
  readonly isCovered?: true;
  /** Whether n2 can join late. */
  readonly isOpen?: boolean;
  /** How long n2 is down in the last stage. A run of fixed length needs time to spare for a slow restart. */
  readonly downMs?: number;
}

const agreement = (fields: object, count = 5): Kind => ({
  experiment: { experiment: 'agreement', nodes: { count }, agreement: { f: 1, ...fields } },
  last: 'decide',
});
const rumor = (fields: object): Kind => ({
  experiment: {
    experiment: 'gossip',
    gossip: { messages: { count: 2, perSecond: 4, from: ['n1'] }, ...fields },
  },
  last: 'deliver',
  isOpen: !('topology' in fields),
});
const averaging = (fields: object): Kind => ({
  experiment: { experiment: 'gossip', averaging: { cycleMs: 60, ...fields } },
  isOpen: !('topology' in fields),
});
const protocol = (fields: object, last = 'decide'): Kind => ({
  experiment: { experiment: 'protocol', protocol: fields },
  last,
  isPlanted: true,
  isOpen: true,
});

const file = fixture('late-error.mjs');
const requests = [200, 250].map((atMs, i) => ({ atMs, node: `n${2 + 2 * i}`, name: 'ask' }));

const KINDS: Readonly<Record<string, Kind>> = {
  'agreement in a fixed number of rounds': agreement({ stop: 'rounds' }),
  'agreement that the master stops': {
    // Two rounds can be enough, so they have to be slow for the run to outlast the start of the restart.
    experiment: { ...agreement({ stop: 'master' }).experiment, network: { delayMs: 120 } },
  },
  'agreement that stops locally': { ...agreement({ stop: 'local' }), isCovered: true },
  'Byzantine agreement': {
    ...agreement({ model: 'async-byzantine', stop: 'rounds' }, 6),
    isCovered: true,
  },
  'reliable gossip': rumor({ mode: 'reliable' }),
  'infect-and-die gossip': { ...rumor({ mode: 'spec', fanOut: 3 }), isCovered: true },
  'gossip on a graph': { ...rumor({ mode: 'push', topology: 'ring' }), isCovered: true },
  'a custom gossip protocol': {
    ...rumor({ mode: { file: fixture('late-error-mode.mjs') } }),
    isPlanted: true,
  },
  averaging: { ...averaging({ cycles: 10 }), last: 'averaged' },
  'averaging on a graph': { ...averaging({ topology: 'ring' }), isCovered: true },
  membership: {
    experiment: { experiment: 'gossip', membership: {}, forMs: 4000 },
    isOpen: true,
    downMs: 600,
    isCovered: true,
  },
  broadcast: {
    experiment: { experiment: 'broadcast', broadcast: { rate: 20, loadMs: 400, recoveryMs: 300 } },
    downMs: 50,
    isCovered: true,
  },
  'a protocol that decides': protocol({ file }),
  'a protocol that responds': { ...protocol({ file, requests }, 'answer'), isCovered: true },
  'a protocol that settles': { ...protocol({ file, settleMs: 600 }), isCovered: true },
  'a Python protocol': {
    ...protocol({ program: [...PYTHON, fixture('late_error.py')] }),
    isCovered: true,
  },
};

const ROWS = [...Object.entries(KINDS).entries()];

const restart = (atMs: number, forMs: number) => ({ fault: 'restart', nodes: ['n2'], atMs, forMs });

const stages = (downMs = 1200) => ({
  'at the start': [restart(0, 400)],
  'in the middle': [restart(100, 400)],
  // The pause keeps the run going until n2 is down, and ends early enough for the others to finish without n2.
  'after it has finished': [
    { fault: 'pause', nodes: ['n4'], atMs: 0, forMs: 1100 },
    restart(1000, downMs),
  ],
});

describe('a node that restarts', () => {
  const folder = temporaryFolders();

  for (const [row, [name, { experiment, last, isPlanted, isCovered, downMs }]] of ROWS)
    for (const [column, [stage, schedule]] of Object.entries(stages(downMs)).entries())
      for (const engine of ['sim', 'tcp'] as const) {
        // Over TCP, and in Python, each kind gets one stage by default.
        const isOwnStage = (row + column) % 3 === 2;
        longIf(
          engine === 'tcp' ? isCovered === true || !isOwnStage : /Python/.test(name) && !isOwnStage,
        )(`${stage}, in ${name} (${engine})`, async () => {
          const out = join(folder(), 'run');
          const base = { nodes: { count: 4 }, network: { delayMs: 30 }, faults: { schedule } };
          const given = { ...base, ...experiment } as unknown as ExperimentInput;
          const result = await run(given, { engine, seed: 1, out });
          const { verdict, summary = '', checks } = result;

          const trace = readTrace(out);
          const backAt = trace.find(({ kind }) => kind === 'back')?.at;
          expect(backAt, 'the time of the restart').to.be.a('number');
          const own = trace.filter(({ node }) => node === 'n2');
          expect(own.filter(({ at }) => at >= backAt!)).to.not.have.length(0);
          if (engine === 'sim' && last !== undefined && schedule.length > 1)
            expect(own.find(({ kind }) => kind === last)?.at, 'when n2 finished').to.be.below(1000);

          if (isPlanted) {
            const failed = checks.find((check) => check.verdict === 'fail');
            expectMentions(failed?.detail ?? summary, 'n2', 'The recovery failed');
          } else {
            expect(verdict, summary).to.not.equal('fail');
            const nodes = 'nodes' in result ? result.nodes : [];
            expect(nodes.map(({ fate }) => fate)).to.not.include('crashed');
            // A restart loses a node's share of the sum and its broadcast values, which leaves these two checks in doubt.
            const open = checks.filter((check) => check.verdict === 'unknown');
            expect(['average', 'nothing-lost']).to.include.members(open.map((check) => check.name));
          }

          const again = await run(join(out, 'config.yaml'), { engine: 'sim' });
          if (engine === 'sim') expect(again.checks).to.deep.equal(checks);
          // Over TCP, it depends on the timing whether a lost share or value leaves a doubt.
          else if (/averaging|broadcast/.test(name)) expect(again.verdict).to.not.equal('fail');
          else expect(again.verdict, again.summary).to.equal(verdict);
        });
      }
});

const joinAt = (atMs: number) => ({ fault: 'join', nodes: ['n2'], atMs });

const JOINS = {
  'at the start': [joinAt(0)],
  'in the middle': [joinAt(100)],
  'after the others have finished': [joinAt(1200)],
  'and then restarts': [joinAt(100), restart(300, 400)],
};

const QUICK_JOINS = /reliable.* in the middle|responds and then/;

describe('a node that joins', () => {
  const folder = temporaryFolders();

  for (const [name, { experiment, isPlanted, isOpen }] of Object.entries(KINDS))
    for (const [stage, schedule] of Object.entries(isOpen === true ? JOINS : {}))
      for (const engine of ['sim', 'tcp'] as const)
        longIf(
          engine === 'tcp'
            ? !QUICK_JOINS.test(`${name} ${stage}`)
            : /Python/.test(name) && schedule.length === 1,
        )(`${stage}, in ${name} (${engine})`, async () => {
          const out = join(folder(), 'run');
          const base = { nodes: { count: 4 }, network: { delayMs: 10 }, faults: { schedule } };
          const given = { ...base, ...experiment } as unknown as ExperimentInput<'gossip'>;
          const { verdict, summary, checks, nodes } = await run(given, { engine, seed: 1, out });

          const trace = readTrace(out);
          const joinedAt = trace.find(({ kind }) => kind === 'joined')!.at;
          expect(joinedAt).to.be.at.least(schedule[0]!.atMs);
          expect(nodes[1]).to.include({ fate: 'correct', joinedMs: joinedAt });
          const own = trace.filter(({ node }) => node === 'n2');
          // Over TCP, two clocks can differ slightly.
          expect(Math.min(...own.map(({ at }) => at))).to.be.within(joinedAt - 5, 60_000);

          // The Python fixture takes any late start for a restart.
          const recoversAt = (atMs: number) =>
            schedule.length > 1 || (/Python/.test(name) && atMs >= 400);
          if (isPlanted && recoversAt(joinedAt))
            expect(JSON.stringify(checks)).to.include('The recovery failed');
          else if (name === 'averaging') expect(verdict, summary).to.not.equal('fail');
          else expect(verdict, summary).to.equal('pass');

          const again = await run(join(out, 'config.yaml'), { engine: 'sim' });
          if (engine === 'sim') expect(again.checks).to.deep.equal(checks);
          else if (name !== 'averaging') {
            // In the simulator, the join is on time.
            const fails = isPlanted && recoversAt(schedule[0]!.atMs);
            expect(again.verdict, again.summary).to.equal(fails ? 'fail' : 'pass');
          }
        });
});

const experiment = (fault: object, ...more: object[]) =>
  ({
    experiment: 'protocol',
    nodes: { count: 3 },
    protocol: { file: join(REPO_ROOT, 'test/fixtures/joins/present.mjs'), settleMs: 200 },
    faults: { schedule: [joinAt(100), { nodes: ['n2'], atMs: 101, ...fault }, ...more] },
  }) as ExperimentInput<'protocol'>;

describe("a fault that comes while a newcomer's process is starting", () => {
  for (const fault of [
    { fault: 'crash' },
    { fault: 'restart', forMs: 2 },
    { fault: 'pause', forMs: 1500 },
  ] as const)
    longIf(fault.fault !== 'restart')(
      `hits the node once it has joined (${fault.fault})`,
      async () => {
        const { verdict, summary, nodes, exercised } = await run(experiment(fault), {
          engine: 'tcp',
        });
        expect(verdict, summary).to.equal('pass');
        expect(nodes[1]!.joinedMs).to.be.above(100);
        expect(nodes[1]).to.include({ fate: fault.fault === 'crash' ? 'crashed' : 'correct' });
        expect(exercised!.faults[fault.fault]).to.include({ effective: 1 });
      },
    );

  it("isn't overtaken by a later fault on another of its nodes", async () => {
    const both = { fault: 'restart', nodes: ['n1', 'n2'], forMs: 500 };
    const crash = { fault: 'crash', nodes: ['n1'], atMs: 102 };
    const { nodes } = await run(experiment(both, crash), { engine: 'tcp' });
    expect(nodes.map(({ fate }) => fate)).to.deep.equal(['crashed', 'correct', 'correct']);
  });
});

describe('a node that joins after another newcomer has crashed', () => {
  const inline = inlineProtocols();

  for (const engine of ['sim', 'tcp'] as const)
    it(`hears of that node's join before its crash (${engine})`, async () => {
      const code = `export default {
        state: () => ({ heard: [] }),
        start() {},
        back(node, peer) { node.state.heard.push('back ' + peer); },
        down(node, peer) { node.state.heard.push('down ' + peer); },
      };`;
      const faults = { schedule: [{ fault: 'join', nodes: ['n2', 'n3'] }] };
      const fields = { nodes: { count: 3 }, protocol: { f: 1, settleMs: 50 }, faults };
      const result = await run(inline(code, fields), {
        engine,
        async during(cluster) {
          await cluster.join('n2');
          await cluster.crash('n2');
          await cluster.join('n3');
          await cluster.until('state', ({ n3 }) => n3.heard.includes('down n2'));
        },
      });
      expect(result).to.have.deep.nested.property('nodes[2].state.heard', ['back n2', 'down n2']);
    });
});
