import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import { figureFile, figureSvg, type ChartFigure } from '../../../../pkg/report/draw/figure.ts';
import { linesDrawing } from '../../../../pkg/report/draw/lines.ts';
import { messagesDrawing } from '../../../../pkg/report/draw/messages.ts';
import { dataTablesOf } from '../../../../pkg/report/draw/data-tables.ts';
import { layOutMessages } from '../../../../pkg/report/draw/message-layout.ts';
import { linearScale } from '../../../../pkg/report/draw/scale.ts';
import { separateLabels } from '../../../../pkg/report/draw/direct-labels.ts';
import { numberText } from '../../../../pkg/report/draw/text.ts';
import type { Axis, LinesFigure, MessagesFigure, Series } from '../../../../pkg/report/page.ts';
import { examplePage } from '../../../support/pages/pages.ts';

const WIDTHS = [360, 720, 1500];

const charts = examplePage().figures.filter(
  (figure): figure is ChartFigure => figure.kind !== 'table',
);

function exampleFigure<K extends ChartFigure['kind']>(kind: K): Extract<ChartFigure, { kind: K }> {
  const figure = charts.find((one): one is Extract<ChartFigure, { kind: K }> => one.kind === kind);
  if (figure === undefined) throw new Error(`the example has no ${kind}`);
  return figure;
}

/** Returns excerpts of the SVG that contain NaN, Infinity, or undefined. */
function flawsOf(svg: string): readonly string[] {
  return svg.match(/.{0,30}(?:NaN|Infinity|undefined).{0,10}/g) ?? [];
}

describe('a figure', () => {
  for (const figure of charts) {
    it(`renders at narrow, medium, and wide sizes (${figure.kind})`, () => {
      for (const width of WIDTHS) {
        const svg = figureSvg(figure, width);
        expect(flawsOf(svg)).to.deep.equal([]);
        expect(svg).to.match(new RegExp(`^<svg width="${width}"`));
      }
    });

    it(`exports as a standalone SVG file (${figure.kind})`, () => {
      const svg = figureFile(figure);
      expect(svg).to.include('xmlns="http://www.w3.org/2000/svg"').and.not.include('var(');
      expect(svg).to.include(`<title>${figure.title}</title>`);
    });
  }

  it('provides its data as tables with a value for every column', () => {
    for (const figure of examplePage().figures) {
      const tables = dataTablesOf(figure);
      const all = tables.flatMap((table) => table.rows);
      expect(all, figure.title).to.have.length.above(0);
      for (const { columns, rows } of tables) {
        for (const row of rows) expect(row).to.have.length(columns.length);
      }
    }
  });
});

const number = fc.oneof(
  fc.constant(0),
  fc.double({ noNaN: true, noDefaultInfinity: true, min: -1e12, max: 1e12 }),
);
const points = fc.array(fc.tuple(fc.nat(50), fc.option(number)), { maxLength: 8 });

const axis = fc.constantFrom<Axis>({ name: 'value' }, { name: 'value', logarithmic: true });

describe('a line chart', () => {
  const figure = exampleFigure('lines');

  it('renders arbitrary values without NaN or Infinity in the SVG @slow', async () => {
    await fc.assert(
      fc.property(fc.array(points, { maxLength: 4 }), axis, axis, (all, x, y) => {
        const series = all.map((own, variant): Series => {
          const intervals = own.map(
            ([at, value]) => [at, (value ?? 0) - 1, (value ?? 0) + 1] as const,
          );
          return { name: `n${variant}`, role: 'compared', variant, points: own, intervals };
        });
        const lines: LinesFigure = { ...figure, x, y, series };
        expect(flawsOf(linesDrawing(lines, 700).body)).to.deep.equal([]);
        const panels = series.map((one) => ({ name: one.name, series: [one] }));
        if (panels.length === 0) return;
        const many = linesDrawing({ ...lines, series: [], panels }, 700);
        expect(flawsOf(many.body)).to.deep.equal([]);
      }),
    );
  });

  it('shows an outlying marker without stretching the axis', () => {
    const { body } = linesDrawing(figure, 700);
    const ticks = [...body.matchAll(/>(-?[\d.]+)<\/text>/g)].map(([, text]) => Number(text));
    expect(Math.max(...ticks)).to.be.at.most(2);
    expect(body).to.include('n3 told n1 90');
  });

  it('keeps error bars inside the plot and to the left of the series labels', () => {
    const series = [0, 1, 2, 3, 4, 5].map((variant): Series => {
      const intervals = [8, 512].map((n) => [n, variant, variant + 2] as const);
      const own = intervals.map(([n]) => [n, variant + 1] as const);
      return { name: `f = ${variant}`, role: 'compared', variant, points: own, intervals };
    });
    const { body } = linesDrawing({ ...figure, areas: [], marks: [], series }, 900);
    const [, left, right] = (/M([\d.]+) [\d.]+H([\d.]+)/.exec(body) ?? []).map(Number);
    const names = new Map(
      [...body.matchAll(/<text x="([\d.]+)"[^>]*>(f = \d)</g)].map(([, x, name]) => [
        name,
        Number(x),
      ]),
    );
    for (const { name } of series) {
      const group = body.split(`<title>${name}:`)[1]?.split('</g>')[0] ?? '';
      const ends = [...group.matchAll(/M([\d.]+) [\d.]+h8/g)].map(([, x]) => Number(x));
      expect(ends, name).to.have.length(2);
      expect(Math.min(...ends), name).to.be.above(left ?? Infinity);
      expect(Math.max(...ends) + 8, name).to.be.below(right ?? 0);
      expect(Math.max(...ends) + 8, name).to.be.below(names.get(name) ?? 0);
    }
  });

  it("spaces labels so that they don't overlap", async () => {
    const wanted = fc.array(fc.double({ noNaN: true, min: 0, max: 300 }), { maxLength: 15 });
    await fc.assert(
      fc.property(wanted, (places) => {
        const placed = separateLabels(places, 16, [0, 300]).toSorted((a, b) => a - b);
        for (const [i, place] of placed.entries()) {
          if (i > 0) expect(place - (placed[i - 1] ?? 0)).to.be.at.least(16 - 1e-9);
        }
      }),
    );
  });
});

/** Returns the row, tick, and legend labels. */
const textsOf = (figure: MessagesFigure): readonly string[] =>
  [...messagesDrawing(figure, 700).body.matchAll(/<text[^>]*>([^<]*\w[^<]*)</g)].map(
    ([, text = '']) => text,
  );

describe('the message diagram', () => {
  const figure = exampleFigure('messages');

  it('shows legend entries for dropped messages and violations only when they occur', () => {
    const { messages, events } = figure;
    const fate = messages.fate.map(() => 'received' as const);
    const others: readonly MessagesFigure[] = [
      { ...figure, messages: { ...messages, fate } },
      { ...figure, events: events.filter(({ role }) => role !== 'violation') },
    ];
    for (const other of others) {
      const texts = textsOf(other);
      expect(textsOf(figure).filter((text) => !texts.includes(text))).to.have.length(1);
    }
  });

  it('marks Byzantine nodes', () => {
    expect(textsOf(figure)).to.include.members(['n1', '◆ n3']);
  });

  it('filters messages by time, node, kind, and whether they were lost', () => {
    const all = { fromMs: 0, untilMs: 12 };
    expect(layOutMessages(figure, 700, all).inView).to.equal(3);
    expect(layOutMessages(figure, 700, { ...all, node: 1 }).inView).to.equal(2);
    expect(layOutMessages(figure, 700, { ...all, kind: 'echo' }).inView).to.equal(2);
    expect(layOutMessages(figure, 700, { ...all, onlyLost: true }).inView).to.equal(1);
    expect(layOutMessages(figure, 700, { ...all, nowMs: 0.5 }).inView).to.equal(1);
    expect(layOutMessages(figure, 700, { fromMs: 6, untilMs: 8 }).inView).to.equal(0);
  });

  it("downsamples 100,000 messages but still draws every message that's marked as important", () => {
    const count = 100_000;
    const column = <T>(value: (i: number) => T): T[] =>
      Array.from({ length: count }, (_, i) => value(i));
    const messages: MessagesFigure['messages'] = {
      from: column((i) => i % 3),
      to: column((i) => (i + 1) % 3),
      sentMs: column((i) => i / 1e4),
      receivedMs: column((i) => i / 1e4 + 1),
      fate: column(() => 'received'),
      text: column(() => 0),
      matters: column((i) => i % 1000 === 7),
      texts: ['x'],
    };
    const { inView, lines } = layOutMessages({ ...figure, messages }, 700, {
      fromMs: 0,
      untilMs: 12,
    });
    expect(inView).to.equal(count);
    expect(lines).to.have.length.below(7000);
    expect(lines.filter(({ message }) => messages.matters[message])).to.have.length(100);
  });
});

describe('numbers in figures', () => {
  it('are rounded to a readable number of significant digits', () => {
    const texts = [0, 0.44321, 1.4e-4, 15_145.3, 2e10, -0.5, 1 / 3].map((value) =>
      numberText(value),
    );
    expect(texts).to.deep.equal(['0', '0.4432', '1.4e-4', '15,145', '2e10', '-0.5', '0.3333']);
  });

  it('have enough digits to distinguish the ticks on an axis', () => {
    for (const [from, size] of [
      [1.7e9, 0.03],
      [1.7e9, 6e7],
      [47.376, 3e-4],
      [1e-5, 1e-8],
      [0.5, 1e-8],
    ] as const) {
      const texts = linearScale([from, from + size], [0, 100])
        .ticks(5)
        .map(({ text }) => text);
      expect(texts).to.have.length.above(2);
      expect(new Set(texts), texts.join(' ')).to.have.property('size', texts.length);
    }
  });
});
