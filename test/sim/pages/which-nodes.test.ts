/** A page says which nodes had trouble at every size, and its figures agree with their headings. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { pageOfStored } from '../../../pkg/lab/stored/recheck.ts';
import { StoredRun } from '../../../pkg/lab/stored/stored-run.ts';
import type { Page } from '../../../pkg/report/page.ts';
import { cube, MEAN, pointRulesIn } from '../../support/experiments/point-rules.ts';
import { exampleRun, figureTitled } from '../../support/pages/example-runs.ts';
import { expectValidPage, figureOf } from '../../support/pages/run-pages.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const folder = temporaryFolders();
const STARTER = join(REPO_ROOT, 'examples/protocol/start.yaml');

function fileOf(name: string, text: string): string {
  const file = join(folder(), name);
  writeFileSync(file, text);
  return file;
}

/** A column of the table of nodes, by node. */
function columnOf({ nodes }: Page, name: string) {
  const { columns, rows } = nodes!.data!;
  return Object.fromEntries(rows.map((row) => [row[0], row[columns.indexOf(name)]]));
}

const large = () =>
  exampleRun(
    fileOf(
      'large.yaml',
      `{experiment: gossip, nodes: {count: 5000}, network: {delayMs: {min: 5, max: 30}},
          gossip: {mode: spec, fanOut: 4, messages: {count: 1}},
          faults: {schedule: [{fault: crash, nodes: 100, atMs: 120}]}}`,
    ),
  );

describe('a large-scale run', () => {
  it('names the nodes that crashed', async () => {
    const { page, result } = await large();
    const ids = Object.keys(columnOf(page, 'Fate'));
    expect(ids).to.have.length(100);
    expect(result.crowd.crashes).to.deep.equal([{ atMs: 120, ids }]);
  });

  it('has a curve that ends where its heading says', async () => {
    const { title, series } = figureOf((await large()).page, 'lines');
    const [missed, live] = title.match(/\d+/g)!.map(Number);
    expect(missed).to.be.above(0);
    expect(series.at(-1)!.points.at(-1)![1]).to.equal(live! - missed!);
  });
});

const troubled = () =>
  exampleRun(
    'examples/gossip.yaml',
    'nodes.count=20',
    'gossip.messages.count=3',
    'faults.schedule=[{fault: restart, nodes: [n7], atMs: 500, forMs: 2500}, {fault: partition, nodes: [n19], atMs: 0, forMs: 900}]',
  );

describe('a gossip run with a restart and a partition', () => {
  it('counts each rumor once, and shows the node that was cut off', async () => {
    const { page } = await troubled();
    expect(columnOf(page, 'Rumors known')).to.include({ n7: 3 });
    expect(page.nodes!.rows.find(([id]) => id === 'n19')).to.include('cut off');
  });

  it('shades the partition', async () => {
    const { bands } = figureOf((await troubled()).page, 'lines');
    expect(bands!.map(({ role }) => role)).to.deep.equal(['partition']);
  });
});

describe('a deadlock', () => {
  const WAITS_FOR_ALL = `export default {
    state: ({ input }) => ({ heard: {}, far: 1e9 + input }),
    start: (node) => node.broadcast(node.input),
    message(node, value, from) {
      node.state.heard[from] = value;
      if (Object.keys(node.state.heard).length === node.peers.length) node.decide(0.5);
    },
  };`;

  for (const [f, verdict] of [
    [2, 'fail'],
    [0, 'unknown'],
  ] as const)
    it(`with the verdict "${verdict}" shows who is stuck, and whom they lack`, async () => {
      const { page } = await exampleRun(
        STARTER,
        `protocol.file=${fileOf('stuck.mjs', WAITS_FOR_ALL)}`,
        `protocol.f=${f}`,
        'nodes.count=12',
        'faults={schedule: [{fault: crash, nodes: [n3], atMs: 0}]}',
      );
      expect(page.verdict).to.equal(verdict);
      expect(columnOf(page, 'Fate')).to.include({ n3: 'crashed', n12: "didn't decide" });
      expect(String(Object(figureTitled(page, /the 1\d nodes/)).rows))
        .to.include('n3')
        .and.include('11 different');
    });
});

describe("the page of a user's consensus", () => {
  it("plots each node's value without being asked", async () => {
    const out = folder();
    await run(STARTER, { engine: 'sim', seed: 1, out });
    const { series } = Object(figureTitled(pageOfStored(StoredRun.open(out)), /"value"/));
    expect(series).to.have.length(5);
    for (const { points } of series) expect(points).to.have.length.above(1);
  });

  it('records only the numbers, because a state can have a long log', async () => {
    const out = folder();
    await run(STARTER, { engine: 'sim', seed: 1, out, set: { 'faults.crash.probability': 0 } });
    const states = readFileSync(join(out, 'trace.jsonl'), 'utf8').match(/.*"kind":"state".*/g)!;
    expect(Object.keys(JSON.parse(states.at(-1)!).state)).to.deep.equal(['round', 'value']);
  });

  it('changes nothing else about the run', async () => {
    const code = readFileSync(STARTER.replace('.yaml', '.mjs'), 'utf8').replace(
      'heard: {} })',
      'heard: {}, odd: [new Map([[1, 2n]]), NaN, Math.max] })',
    );
    const sets = { 'protocol.file': fileOf('odd.mjs', code) };
    const outcomeOf = async (more: object) => {
      const { checks, summary } = await run(STARTER, {
        engine: 'sim',
        seed: 1,
        set: sets,
        ...more,
      });
      return [checks.map(({ name, verdict }) => [name, verdict]), summary];
    };
    expect(await outcomeOf({ out: folder() })).to.deep.equal(await outcomeOf({}));
  });
});

describe('the page of an attack on points', () => {
  const { saved } = pointRulesIn(folder);

  for (const validity of ['box', 'none'])
    it(`shows the node, the amount, and the coordinate with validity: ${validity}`, async () => {
      const files = { 'lie.mjs': 'export default ({ value }) => value.with(9, 5);' };
      const faults = { liars: { nodes: 2, strategy: { file: './lie.mjs' } } };
      const vectors = { validity, inputs: cube(12), stop: { after: 1 } };
      const { page, result } = await exampleRun(saved(MEAN, { files, faults, vectors }));
      expectValidPage(page);
      const tenth = result.nodes.slice(0, 5).map(({ input }: { input: number[] }) => input[9]);
      const sum = tenth.reduce((a: number, b: number) => a + b);
      const distance = (sum + 2 * 5) / 7 - Math.max(...tenth);
      expect(result.escape).to.include({ node: 'n1', round: 0, region: 'box' });
      expect(result.escape.distance).to.be.closeTo(distance, 1e-9);
      expect(result.meanDistance).to.be.above((sum + 2 * 5) / 7 - sum / 5 - 1e-9);
      const { title, x, y, marks = [] } = figureOf(page, 'lines');
      expect(title).to.include('n1').and.include(distance.toPrecision(2).slice(0, 3));
      expect([x.name, y.name]).to.include('coordinate 10');
      const names = marks.map(({ name }) => name).join();
      expect(names).to.include('honest point').and.include('lie to n1').and.include("n1's result");
    });
});
