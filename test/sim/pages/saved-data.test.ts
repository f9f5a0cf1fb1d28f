/** A file that's saved from a page is whole, or its name says that it's a sample. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { dataTablesOf } from '../../../pkg/report/draw/data-tables.ts';
import type { Figure, Page } from '../../../pkg/report/page.ts';
import { examplePage } from '../../support/pages/pages.ts';
import { exampleRun, figureTitled, savedTables } from '../../support/pages/example-runs.ts';

const tableIn = (page: Page, name: RegExp) =>
  savedTables(page).find((table) => name.test(table.name)) ?? expect.fail(`no table ${name}`);

const marks = (figure: Figure, isSample: true | undefined) =>
  dataTablesOf({ ...figure, isSample } as Figure).map((table) =>
    (table.whole?.() ?? table).name.endsWith('(sample)'),
  );

describe('the files that a page saves', () => {
  for (const figure of examplePage().figures)
    it(`are called samples only if the ${figure.kind} figure "${figure.title}" is one`, () => {
      expect([...new Set(marks(figure, true)), ...new Set(marks(figure, undefined))]).to.deep.equal(
        [true, false],
      );
    });

  for (const file of [
    'config.yaml',
    'examples/clocks.yaml',
    'examples/robust/krum.yaml',
    'examples/protocol/start.yaml',
    'examples/failure-detection.yaml',
  ])
    it(`have no abridged cell for ${file}`, async () => {
      const tables = savedTables((await exampleRun(file, 'trace.level=full')).page);
      expect(tables).to.have.length.above(2);
      // The text of an event is a sentence, and its value has a column of its own.
      for (const { name, columns, rows } of tables)
        for (const row of rows)
          expect(row.filter((_, i) => columns[i] !== 'Event').join(), name).to.not.include('…');
    });

  it('have every digit of the points that the nodes used', async () => {
    const { page, result } = await exampleRun('examples/robust/krum.yaml');
    const [, from, , body] = tableIn(page, /^Values used$/).rows.find(([, id]) => id === 'n1')!;
    const { input } = result.nodes.find(({ id }: { id: string }) => id === from);
    expect(JSON.parse(String(body)).value).to.deep.equal(input);
  });

  it('have every coordinate of a long lie', async () => {
    const { page } = await exampleRun('examples/robust/attack.yaml');
    const { columns, rows } = tableIn(page, /calls in round \d$/);
    expect(rows).to.have.length(1000);
    expect(rows.at(-1)![columns.findIndex((name) => name.includes('Byzantine'))]).to.be.a('number');
  });

  it("have every node's decision, although the screen doesn't", async () => {
    const sets = ['nodes.count=40', 'protocol.settings.rounds=1', 'faults.crash.probability=0'];
    const { page } = await exampleRun('examples/protocol/start.yaml', ...sets);
    expect(Object(figureTitled(page, /honest nodes/)).rows).to.have.length.below(40);
    expect(tableIn(page, /^decisions$/).rows).to.have.length(40);
  });

  it("say so if they don't have every rumor", async () => {
    const sets = ['nodes.count=3', 'gossip.messages={count: 300}'];
    const { page } = await exampleRun('examples/gossip.yaml', ...sets);
    expect(tableIn(page, /^Rumor deliveries/).name).to.include('sample');
  });
});
