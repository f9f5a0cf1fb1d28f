/** Delay tables, graphs, and settings in the shapes that people publish or remember. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { projectIn } from '../../support/processes/project.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const world = (cell: string) =>
  `,Lima,Paris,Rome\nLima,1,${cell},900\nParis,900,1,9\nRome,900,9,1\n`;

describe('published data', () => {
  const folder = temporaryFolders();
  const placed = (table: string, ids = ['Paris', 'Rome']) =>
    projectIn(
      folder(),
      {
        experiment: 'agreement',
        nodes: { ids, inputs: [1, 2] },
        agreement: { f: 0 },
        network: { loss: 0.6, delayMs: { regions: 't.csv' } },
      },
      { 't.csv': table },
    );

  it('gives the same run whatever the regions without a node hold', async () => {
    const { timing } = await placed(',Paris,Rome\nParis,1,9\nRome,9,1\n').run();
    expect(timing.runMs).to.be.above(200);
    for (const table of [
      ...['900', '', '-1', 'N/A'].map(world),
      ',Paris,Rome\nLima,900,900\nParis,1,9\nRome,9,1\n',
      'from,to,ms\nLima,Rome,\nParis,Rome,9\n',
    ])
      expect(await placed(table).run(), table)
        .to.deep.include({ timing })
        .and.not.have.property('warnings');
  });

  it('is rejected for a gap on a link in use', async () => {
    for (const cell of ['', '-1'])
      expect(await placed(world(cell), ['Lima', 'Paris']).error()).to.include('from Lima to Paris');
  });

  const errorFor = (gossip: object) =>
    projectIn(
      folder(),
      {
        experiment: 'gossip',
        nodes: { ids: ['a', 'b', 'c'] },
        gossip: { topology: ['a > b', 'b > c', 'c > a'], ...gossip },
        network: { delayMs: { regions: 't.csv' } },
      },
      { 't.csv': ',a,b,c\na,0,9,-1\nb,-1,0,9\nc,9,-1,0\n' },
    ).error();

  it('is rejected for a gap on a link that only carries replies', async () => {
    expect(await errorFor({ mode: 'push' })).to.equal('');
    for (const gossip of [{ mode: 'spec' }, { mode: 'push', stop: { counter: 2 } }])
      expect(await errorFor(gossip)).to.include('from a to c');
  });

  it('gets a warning that says where a node without a region went', async () => {
    expect((await placed(world('9'), ['Milan', 'Paris']).run()).warnings.join()).to.include(
      'Milan is in Lima',
    );
  });

  const onGraph = (topology: unknown, text = '') =>
    projectIn(
      folder(),
      {
        experiment: 'gossip',
        ...(text === '' && { nodes: { count: 9 } }),
        gossip: { mode: 'push', topology },
      },
      { 'g.txt': text },
    );

  for (const [text, isDoubtful] of [
    ['Our campus network\nA: B, C\nB: A, C\nC: A, B, D\nD: C\n', true],
    ['Node 0: 1 2\nNode 1: 0 2\nNode 2: 0 1 3\nNode 3: 2\n', true],
    ['A: B(8), C(5)\nB: A(8), C(1)\nC: A(5), B(1)\n', true],
    ['A: B(8) C(5)\nB: A(8) C(1)\nC: A(5) B(1)\n', true],
    ['hub: a, b, c\n', false],
    ['sw1: host-1, host-2\nsw2: host-2, 10.0.0.3\n', false],
    ['a:7001,b:7001\nb:7001,c:7001\nc:7001,a:7001\n', false],
  ] as const)
    it(`gets ${isDoubtful ? 'a' : 'no'} warning or error for ${JSON.stringify(text)}`, async () => {
      const { code, stdout } = await onGraph('g.txt', text).command('run', 'a.yaml', '--quiet');
      expect(code === 65 || stdout.includes('Warning'), stdout).to.equal(isDoubtful);
    });

  for (const [topology, advice] of [
    [{ kind: 'erdos-renyi', p: 0.3 }, 'kind, probability'],
    ['erdos-renyi', '{kind: erdos-renyi, probability:'],
    [{ kind: 'watts-strogatz', k: 4 }, 'small-world?'],
    [{ kind: 'grid', rows: 3 }, 'no parameters'],
    [{ type: 'tree', k: 2 }, 'kind, not type'],
  ] as const)
    it(`gets the right parameters for ${JSON.stringify(topology)}`, async () => {
      expect(await onGraph(topology).error()).to.include(advice);
    });

  it("has a detection time that doesn't include an observer's downtime", async () => {
    const schedule = [
      { fault: 'restart', nodes: ['n2'], atMs: 1000, forMs: 15_000 },
      { fault: 'crash', nodes: ['n1'], atMs: 2000 },
    ];
    const { measures, summary } = await projectIn(folder(), {
      experiment: 'gossip',
      nodes: { count: 12 },
      membership: { hideDeaths: true },
      forMs: 25_000,
      faults: { schedule },
    }).run();
    expect(measures.membership.detectionMs.n1.max).to.be.within(500, 3000);
    expect(summary).not.to.include('all other');
  });
});
