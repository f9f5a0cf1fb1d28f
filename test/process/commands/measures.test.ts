import { expect } from 'chai';
import { describe, it } from 'mocha';
import { projectIn } from '../../support/processes/project.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import type { Summary } from '../../../pkg/lab/sweep/stats.ts';

const AGREEMENT = {
  experiment: 'agreement',
  nodes: { count: 5 },
  agreement: { f: 2, rule: 'mean' },
  network: { delayMs: { min: 0, max: 20 } },
  faults: { crash: { probability: 0.1 } },
};
const AVERAGING = { experiment: 'gossip', nodes: { count: 12 }, averaging: { topology: 'line' } };
const VECTORS = {
  experiment: 'vectors',
  nodes: { count: 3 },
  vectors: {
    f: 1,
    inputs: [
      [0, 1],
      [2, 3],
      [4, 9],
    ],
  },
};
const SUM = 'error: ({ values }) => values.map((xs) => xs.flat().reduce((a, b) => a + b))';

describe('a measures file', () => {
  const folder = temporaryFolders();
  const measured = (experiment: object, source: string) =>
    projectIn(
      folder(),
      { ...experiment, measures: './m.mjs' },
      { 'm.mjs': `export default { ${source} }` },
    );

  it('says that a figure leaves out a combination without values', async () => {
    const project = measured(
      { ...AGREEMENT, sweep: { 'nodes.count': [5, 6, 7], repeat: 2 } },
      `list: ({ values }) => (values[0].length > 6 ? null : [1, 2]),
      size: ({ values }) => (values[0].length > 6 ? null : values[0].length)`,
    );
    await project.command('run', 'a.yaml', '--out', 'out', '--set', 'faults.crash.probability=0');
    for (const axes of [
      ['--y', 'list'],
      ['--y', 'sent', '--x', 'size'],
    ]) {
      const file = `${axes[1]}.svg`;
      const { stderr } = await project.command(
        'report',
        'out',
        '--to',
        'svg',
        ...axes,
        '--out',
        file,
      );
      expect(project.read(file), stderr).to.include('without 1 combination');
    }
  });

  for (const engine of ['sim', 'tcp'])
    it(`sees the result's complete rounds (${engine})`, async () => {
      const { curves, rounds } = await measured(
        AGREEMENT,
        `wrecks: ({ values }) => values.splice(0).length, ${SUM}`,
      ).run('--engine', engine);
      const sums = rounds
        .filter(({ partial }: { partial?: true }) => !partial)
        .map(({ values }: { values: Record<string, number> }) =>
          Object.values(values).reduce((a, b) => a + b),
        );
      expect(curves.error).to.deep.equal(sums).and.have.length.above(1);
    });

  for (const experiment of [AGREEMENT, AVERAGING, VECTORS])
    it(`gives a single run and a sweep the same numbers (${experiment.experiment})`, async () => {
      const project = measured(
        experiment,
        `${SUM}, size: ({ records, metrics }) => JSON.stringify([records, metrics]).length`,
      );
      const [
        single,
        {
          cells: [cell],
        },
      ] = [await project.run(), await project.run('--set', 'sweep.repeat=1')];
      expect(cell.size.mean).to.equal(single.measures.size).and.be.above(0);
      expect(cell.curves.error.steps.map(({ mean }: Summary) => mean)).to.deep.equal(
        single.curves.error,
      );
    });

  it('gets every cycle of a long run on a graph, without changing the run', async () => {
    const project = measured(AVERAGING, SUM);
    const [own, plain] = [await project.run(), await project.run('--set', 'measures=null')];
    expect(own.curves.error)
      .to.have.lengthOf(own.measures.averaging.graph.cycles.at(-1) + 1)
      .and.length.above(130);
    expect([own.measures, own.checks]).to.deep.equal([plain.measures, plain.checks]);
  });

  it('gets the nodes in the order of the experiment', async () => {
    const nodes = { ids: ['z', 'a', 'm'], inputs: [3, 1, 2] };
    const { curves } = await measured(
      { ...AGREEMENT, nodes, agreement: { f: 0 } },
      'first: ({ values }) => values[0]',
    ).run();
    expect(curves.first).to.deep.equal(nodes.inputs);
  });

  it("isn't needed to recheck, plot, or export a stored run", async () => {
    const project = measured(AGREEMENT, `${SUM}, seven: () => 7`);
    const { curves } = await project.run('--out', 'r');
    expect((await project.json('run', 'r/config.yaml')).curves).to.deep.equal(curves);
    for (const name of ['m.mjs', 'r/measures.js']) project.write(name, 'throw 1');
    expect(await project.json('report', 'r', '--check')).to.deep.include({
      curves,
      measures: { seven: 7 },
    });
    await project.command('report', 'r', '--to', 'csv');
    await project.command('report', 'r', '--to', 'svg', '--y', 'error', '--out', 'a.svg');
    expect(project.read('r/curves.csv')).to.include(`error,1,${curves.error[1]}`);
    expect(project.read('a.svg')).to.include('<title>error');
  });

  it('has the mean up to the shortest list, whether the sweep is resumed or merged', async () => {
    const project = measured(
      { ...AGREEMENT, sweep: { repeat: 3 } },
      'squares: ({ config: { seed } }) => Array(seed + 1).fill(3 * seed ** 2)',
    );
    await project.run('--out', 'resumed', '--set', 'sweep.repeat=2');
    for (const i of [1, 2]) await project.run('--shard', `${i}/2`, '--out', `s${i}`);
    for (const { cells, notes } of [
      await project.run('--out', 'resumed'),
      await project.run('--out', 'merged', '--merge', 's1', 's2'),
    ]) {
      expect(
        cells[0].curves.squares.steps.map(({ mean, median }: Summary) => [mean, median]),
      ).to.deep.equal([
        [14, 12],
        [14, 12],
      ]);
      expect(notes.join()).to.include('shortest');
    }
    expect(project.read('merged/curves.csv')).to.equal(project.read('resumed/curves.csv'));
  });

  it('gets the messages that it counts, at any trace level', async () => {
    const { customMeasures, traffic } = await measured(
      { experiment: 'gossip', nodes: { count: 3 }, gossip: {} },
      'sends: (run) => Object.groupBy(run.records, ({ kind }) => kind).send?.length ?? 0',
    ).run();
    expect(customMeasures.sends).to.equal(traffic.messages);
  });

  for (const [body, reason] of [
    ['run.config.nothing.length', 'm.mjs:1'],
    ['(1).toFixed(2)', 'string'],
    ['[1, NaN]', 'NaN at index 1'],
    ['{}', 'undefined'],
    ['run.values.length', "didn't record values"],
    ['run.metrics.snt', 'snt'],
  ] as const)
    it(`warns about ${body}`, async () => {
      const { verdict, warnings } = await measured(
        { experiment: 'gossip', nodes: { count: 3 }, gossip: {} },
        `fine: () => null, bad: (run) => ${body}`,
      ).run();
      expect([verdict, warnings.length]).to.deep.equal(['pass', 1]);
      expect(warnings[0]).to.include(reason);
    });

  for (const name of ['sent', 'finalSpread', 'seed'])
    it(`can't use the name ${name}`, async () => {
      expect(await measured(AGREEMENT, `${name}: () => 1`).error()).to.include(
        `"${name}" is already`,
      );
    });
});

describe('an agreement experiment from a paper', () => {
  const folder = temporaryFolders();

  it('can put a dependent setting, a metric, or a ratio on the x-axis', async () => {
    const project = projectIn(folder(), {
      ...AGREEMENT,
      agreement: { f: 'max' },
      sweep: { 'nodes.count': [3, 4, 7] },
    });
    await project.run('--out', 'r');
    for (const [x, label] of [
      ['f', 'by f'],
      ['sent', 'by total messages'],
      ['sent/nodes.count', 'per node'],
    ] as const) {
      await project.command(
        'report',
        'r',
        '--to',
        'svg',
        '--y',
        'rounds',
        '--x',
        x,
        '--out',
        'a.svg',
      );
      expect(project.read('a.svg')).to.include(label);
    }
  });

  it('may overshoot only if its rule says so, which we never suggest under attack', async () => {
    const agreement = {
      model: 'sync-byzantine',
      f: 1,
      rule: { file: './r.mjs' },
      stop: { after: 2 },
    };
    const project = projectIn(
      folder(),
      { experiment: 'agreement', nodes: { inputs: [0, 1, 2, 3] }, agreement },
      { 'r.mjs': 'export default () => 10' },
    );
    const validity = async (set: string) => (await project.run('--set', set)).checks[0];
    expect(await validity('seed=1'))
      .to.include({ verdict: 'fail' })
      .and.have.property('detail')
      .that.includes('overshoots');
    expect(await validity('faults.liars.nodes=1'))
      .to.include({ verdict: 'fail' })
      .and.have.property('detail')
      .that.does.not.include('overshoots');
    expect(await validity('agreement.rule.overshoots=true'))
      .to.include({ skipped: true })
      .and.have.property('detail')
      .that.includes('up to 7');
  });

  it('is inconclusive if a linear iteration only needs more rounds', async () => {
    const project = projectIn(folder(), {
      experiment: 'agreement',
      nodes: { count: 15 },
      agreement: { model: 'sync-graph', f: 0, topology: 'line' },
    });
    expect((await project.run()).verdict).to.equal('unknown');
    expect((await project.run('--set', 'agreement.maxRounds=900')).verdict).to.equal('pass');
  });

  it('needs its rule to work only in the range of its inputs, even if it claims a factor', async () => {
    const project = projectIn(
      folder(),
      {
        experiment: 'agreement',
        nodes: { inputs: [99, 100, 101] },
        agreement: { f: 1, rule: { file: './r.mjs' } },
      },
      { 'r.mjs': 'export default ([a, b]) => (2 * a * b) / (a + b)' },
    );
    expect((await project.run()).nodes[0].decision).to.be.within(99, 101);
    expect((await project.run('--set', 'agreement.rule.factor=0.9')).verdict).to.equal('pass');
  });
});
