/** A failure report starts with the events that caused the failure. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { counterexampleFigures } from '../../../pkg/cli/explore/figures.ts';
import { explore, run, search } from '../../../pkg/lab/index.ts';
import { readReport } from '../../../pkg/lab/report/report-file.ts';
import { figureFile } from '../../../pkg/report/draw/figure.ts';
import type { Figure } from '../../../pkg/report/page.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';

/** n1 sends the token to n2 but also keeps it. n3 and n4 have no part in the bug, and n2 ignores n4's message. */
const TOKEN = `export default {
  state: ({ self }) => ({ has: self === 'n1', heard: 0 }),
  start(node) {
    if (node.self === 'n1') node.after(50, 'pass');
    if (node.self === 'n4') node.broadcast({ type: 'chat' });
  },
  timer(node) { node.send('n2', { type: 'token' }); node.send('n3', { type: 'bye' }); },
  message(node, { type }) {
    if (type === 'token') node.state.has = true;
    if (node.self === 'n3') node.state.heard += 1;
  },
  invariants: {
    single: ({ nodes }) => {
      const ids = nodes.filter(({ state }) => state.has).map(({ id }) => id).sort();
      return ids.length < 2 || ids.join(' and ') + ' have the token';
    },
  },
};`;

function sequenceIn([first]: readonly Figure[]) {
  if (first?.kind !== 'sequence') throw new Error('no sequence diagram comes first');
  return first;
}

/** The rows of the summary, in chronological order. */
function summaryIn(figures: readonly Figure[]) {
  return figures
    .toReversed()
    .flatMap((figure) =>
      figure.kind === 'sequence' && figure.isDetailed !== true ? figure.steps : [],
    );
}

describe('a failure report', () => {
  const folder = temporaryFolders();

  function experimentOf(code: string, protocol: object = { forMs: 200 }, more: object = {}) {
    const file = join(folder(), 'token.mjs');
    writeFileSync(file, code);
    const nodes = { count: 4 };
    return {
      experiment: 'protocol',
      engine: 'sim',
      seed: 1,
      nodes,
      protocol: { file, ...protocol },
      ...more,
    } as const;
  }

  async function figuresOf(
    experiment: ReturnType<typeof experimentOf>,
    set = {},
  ): Promise<readonly Figure[]> {
    const out = join(folder(), 'run');
    expect((await run(experiment, { out, set })).verdict).to.equal('fail');
    return readReport(join(out, 'report.html')).figures;
  }

  it('shows only the steps that led to the failure and the messages that were ignored', async () => {
    const figures = await figuresOf(experimentOf(TOKEN));
    const { nodes, steps } = sequenceIn(figures);
    expect(nodes).to.deep.equal(['n1', 'n2', 'n4']);
    expect(steps.slice(2).map(({ event }) => event)).to.deep.equal([
      'n2 gets {"type":"chat"} from n4',
      'n1 gets {"type":"chat"} from n4',
      'n1 handles the timer pass',
      'n2 gets {"type":"token"} from n1',
      'Check "single" fails: n1 and n2 have the token.',
    ]);
    expect(steps[5]).to.deep.include({
      changes: ['state.has: false → true'],
      received: { node: 0, step: 4, label: 'token' },
    });
    expect(figures[1]).to.deep.include({ columns: ['state', 'n1', 'n2', 'n4', 'n3'] });
    expect(figures[1]).to.have.deep.nested.property('rows[0]', [
      'has',
      'true',
      'true',
      'false',
      'false',
    ]);
  });

  it('shows saves and timers, even in the summary of a long failure', async () => {
    const counting = `export default {
      state: () => ({ count: 0 }),
      start: (node) => node.after(1, 'tick'),
      timer(node) { node.save(node.state.count++); node.after(1, 'tick'); },
      invariants: { small: ({ nodes }) => nodes.every(({ state }) => state.count < 150) },
    };`;
    const rows = summaryIn(await figuresOf(experimentOf(counting)));
    expect(rows.map(({ role }) => role)).to.include('gap');
    expectMentions(String(rows.at(-2)?.effects), 'saves', 149, 'tick');
  });

  it('marks the violation on the timeline, and omits figures for irrelevant fields', async () => {
    const figures = await figuresOf(experimentOf(TOKEN));
    expect(figures.map(({ kind }) => kind)).to.deep.equal(['sequence', 'table', 'spans']);
    expect(figures[2]).to.have.property('violationMs').within(50, 53);
  });

  it('shows faults and the messages that they dropped', async () => {
    const schedule = [{ fault: 'partition', nodes: ['n3'], atMs: 40, forMs: 100 }];
    const diagram = sequenceIn(
      await figuresOf(experimentOf(TOKEN), { 'faults.schedule': schedule }),
    );
    expect(diagram.steps.map(({ role }) => role).slice(4)).to.deep.equal([
      'fault',
      'step',
      'step',
      'violation',
    ]);
    expect(diagram.steps[5]?.effects).to.include('sends {"type":"bye"} to n3 (lost)');
    for (const width of [320, 900])
      expect(figureFile(diagram, { width }))
        .to.include('bye')
        .and.not.match(/NaN|undefined/);
  });

  for (const [what, handlers, more, effect] of [
    [
      'a message that canceled a timer',
      "start(n) { if (n.self === 'n1') n.after(20, 'drop'); if (n.self === 'n3') n.send('n1', 0); if (n.self === 'n2') n.after(50, 'take'); }, message(n) { n.cancel('drop'); },",
      {},
      'cancels the timer drop',
    ],
    [
      'a message that was lost',
      "start(n) { if (n.self === 'n2') { n.after(20, 'revoke'); n.after(50, 'take'); } },",
      { faults: { schedule: [{ fault: 'partition', nodes: ['n1'], atMs: 10, forMs: 20 }] } },
      'sends 0 to n1 (lost)',
    ],
    [
      'a state that was overwritten at the same timestamp',
      "start(n) { if (n.self === 'n2') { n.after(20, 'take'); n.after(20, 'drop'); } },",
      {},
      'state.has: false → true',
    ],
  ] as const) {
    it(`includes ${what}`, async () => {
      const code = `export default {
        state: ({ self }) => ({ has: self === 'n1' }),
        ${handlers}
        timer(n, name) { if (name === 'revoke') n.send('n1', 0); else n.state.has = name === 'take'; },
        invariants: { single: ({ nodes }) => nodes.filter(({ state }) => state.has).length < 2 || 'n1 and n2 have it' },
      };`;
      const figures = await figuresOf(experimentOf(code, undefined, more));
      expect(
        sequenceIn(figures).steps.flatMap(({ changes, effects }) => [...changes, ...effects]),
      ).to.include(effect);
      expect(figures[1]).to.have.deep.nested.property('rows[0]', [
        'has',
        'true',
        'true',
        'false',
        'false',
      ]);
    });
  }

  it('names the direction of one-way faults, and hides internal events', async () => {
    const schedule = [
      { fault: 'partition', nodes: ['n4'], direction: 'out', atMs: 0, forMs: 5 },
      { fault: 'cut', edges: ['n1 > n3'], atMs: 48, forMs: 5 },
      { fault: 'crash', nodes: ['n4'], atMs: 30 },
    ];
    const experiment = experimentOf(
      TOKEN,
      { forMs: 200, f: 1, hideDeaths: true },
      { faults: { schedule } },
    );
    const events = summaryIn(await figuresOf(experiment)).map(({ event }) => event);
    expect(events).to.include.members([
      'all messages from n4 are dropped for 5 ms',
      'messages from n1 to n3 are dropped for 5 ms',
    ]);
    expect(events.join()).to.not.match(/hint|other step/);
  });

  it('collapses repeated heartbeats into one row, and gives a clock jump its own row', async () => {
    const code = TOKEN.replace(
      'start(node) {',
      "$& if (node.self === 'n1') node.after(1, 'beat');",
    ).replace(
      'timer(node) {',
      "timer(node, name) { if (name === 'beat') { node.send('n2', { type: 'beat' }); return node.after(1, 'beat'); }",
    );
    const schedule = [{ fault: 'clock', nodes: ['n2'], atMs: 45, ms: -500 }];
    const rows = summaryIn(await figuresOf(experimentOf(code), { 'faults.schedule': schedule }));
    expect(rows.length).to.be.below(16);
    expect(rows.map(({ event }) => event)).to.include('the clock on n2 jumps back by 500 ms');
    expect(rows.find(({ role }) => role === 'gap')?.event).to.match(/\d\d beat messages/);
  });

  it('shows the last state change before a stall, followed by one iteration of the repeating steps', async () => {
    const code = `export default {
      state: () => ({ isDeaf: false }),
      start(node) { node.after(node.self === 'n1' ? 10 : 500, node.self); },
      timer(node, name) {
        if (name === 'n2') node.state.isDeaf = true;
        if (name === 'n1') { node.send('n2', { type: 'ping' }); node.after(10, name); }
      },
      message(node, { type }, from) { if (type === 'ping' && !node.state.isDeaf) node.send(from, { type: 'pong' }); },
    };`;
    const experiment = experimentOf(code, {}, { master: { runMs: 5000 } });
    const rows = summaryIn(await figuresOf(experiment));
    const after = rows.slice(rows.findLastIndex(({ changes }) => changes.length > 0));
    expect(after[0]?.changes).to.deep.equal(['state.isDeaf: false → true']);
    const pings = after.filter(({ received }) => received?.label === 'ping');
    expect(pings.map(({ effects }) => effects)).to.deep.equal([['no visible state change']]);
  });

  for (const [name, condition, lastMs] of [
    [
      'ends at the violation time that a check returns, if the check already fails at that point',
      'true',
      10,
    ],
    [
      'continues past the violation time that a check returns, if the failure depends on later events',
      'facts.length > 1',
      90,
    ],
    [
      'continues past the violation time that a check returns, if the check reads final states',
      'nodes[0].state.ticks > 1',
      90,
    ],
  ] as const) {
    it(name, async () => {
      const code = `export default {
        state: () => ({ ticks: 0 }),
        start(node) { if (node.self === 'n1') for (const ms of [10, 90]) node.after(ms, 't' + ms); },
        timer(node) { node.emit('tick', ++node.state.ticks); },
        checks: {
          quiet: ({ facts, nodes }) => (${condition} ? { text: 'ticked', at: facts[0].at, node: 'n1' } : true),
        },
      };`;
      const rows = summaryIn(await figuresOf(experimentOf(code)));
      const last = rows.findLast(({ role }) => role === 'step');
      expect(last?.event).to.include(`t${lastMs}`);
    });
  }

  for (const [file, bug, seed, cause] of [
    [
      'generation',
      'wall clock',
      41,
      /jumps back.*restarts.*n2 gets [^|]*"edition":2[^|]*\|no visible state change/,
    ],
    ['tombstones', 'grace', 4, /partitioned.*→ removed.*"removedAt":null/],
  ] as const) {
    longIf(file === 'tombstones')(`explains the bug in the ${file} example`, async () => {
      const config = join(REPO_ROOT, `examples/protocol/${file}.yaml`);
      const out = join(folder(), 'search');
      const args = ['--config', config, '--set', `protocol.settings.bug=${bug}`, '--out', out];
      const { stdout } = await call('sim', [...args, '--seed', `${seed}`, '--jobs', '1']);
      const rows = summaryIn(readReport(join(out, 'report.html')).figures);
      const lines = rows.flatMap(({ event, changes, effects }) => [event, ...changes, ...effects]);
      expect(lines.join('|')).to.match(cause);
      for (const { event } of rows) expect(stdout).to.include(event);
    });
  }

  it('contains a shrunk test case without long gaps between requests', async () => {
    const code = `export default {
      start() {},
      request(node, request) { node.answer(request, request.name); node.emit('asked', request.name); },
      checks: { few: ({ facts }) => facts.length < 2 || 'asked twice' },
    };`;
    const requests = [700, 900, 2500].map((atMs) => ({ atMs, node: 'n1', name: 'ping' }));
    const { failure } = await search(experimentOf(code, { requests }), { runs: 1 });
    const left =
      failure?.experiment.experiment === 'protocol' ? failure.experiment.protocol.requests : [];
    expect(left.map(({ atMs }) => atMs < 100)).to.deep.equal([true, true]);
  });

  it('has only the recorded trace if a TCP run may not be simulated, and suggests --engine sim', async () => {
    // End the run when every node decides. On a busy machine, a run of fixed length could end before the token arrives.
    const untilPassed = TOKEN.replace(
      'start(node) {',
      "$& if (node.self !== 'n2') node.decide();",
    ).replace('node.state.has = true;', '{ $& node.decide(); }');
    const experiment = experimentOf(untilPassed, { resimulate: false });
    const figures = await figuresOf(experiment, { engine: 'tcp' });
    const { steps, caption, title } = sequenceIn(figures.filter(({ kind }) => kind === 'sequence'));
    expect(title).to.equal('The steps that the trace recorded');
    expect(steps.at(-2)).to.deep.include({
      event: 'n2 handles message from n1',
      changes: ['state.has: false → true'],
    });
    expectMentions(caption, '--engine sim');
  });

  it('has a sequence diagram and a state table for a model checker counterexample', () => {
    const { violation } = explore(experimentOf(TOKEN));
    const figures = violation === undefined ? [] : counterexampleFigures(violation);
    const { nodes, steps } = sequenceIn(figures);
    const { received, changes } = steps.at(-2) ?? {};
    expect(changes).to.deep.equal(['state.has: false → true']);
    expect(nodes[received?.node ?? -1]).to.equal('n1');
    expect(steps[received?.step ?? -1]?.event).to.include('timer pass');
    expect(figures[1]?.kind).to.equal('table');
  });

  it('suggests protocol.forMs when the protocol never decides', async () => {
    const { failure } = await search(experimentOf('export default { start() {} };', {}), {
      runs: 1,
      swarm: true,
      fast: true,
    });
    expectMentions(failure?.text ?? '', 'decide', 'protocol.forMs');
  });
});
