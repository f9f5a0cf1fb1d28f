import { expect } from 'chai';
import { describe, it } from 'mocha';
import { linesDrawing } from '../../../../pkg/report/draw/lines.ts';
import type { LinesFigure, Series } from '../../../../pkg/report/page.ts';

const SIZES = [64, 216, 1000, 4096];

const scaling: Series = {
  name: 'grid',
  role: 'compared',
  points: SIZES.map((n) => [n, 20 * n ** 0.5]),
};

const figure: LinesFigure = {
  kind: 'lines',
  title: 'Time, by n',
  caption: '',
  x: { name: 'n', logarithmic: true, ticks: SIZES },
  y: { name: 'time', logarithmic: true },
  series: [scaling],
};

type Place = readonly [x: number, y: number];

/** Returns the position of each tick label on an axis. */
function ticksOf(body: string, axis: 'x' | 'y'): ReadonlyMap<string, number> {
  const anchor = { x: 'middle', y: 'end' }[axis];
  const texts = body.matchAll(/<text x="([\d.]+)" y="([\d.]+)" text-anchor="(\w+)">([\d.,]+)</g);
  return new Map(
    [...texts]
      .filter((found) => found[3] === anchor)
      .map(([, x, y, , text = '']) => [text, Number(axis === 'x' ? x : y)]),
  );
}

/** Returns the vertices of the first curve. */
function cornersOf(body: string): readonly Place[] {
  const path = /<title>[^<]*<\/title><path d="([^"]+)"/.exec(body)?.[1] ?? '';
  return [...path.matchAll(/[ML]([\d.]+) ([\d.]+)/g)].map(([, x, y]) => [Number(x), Number(y)]);
}

/** Returns the SVG path of each error bar on the first curve. */
function barsOf(body: string): readonly string[] {
  const path = /<path d="([^"]+)"[^>]*stroke-width="1.3"/.exec(body)?.[1] ?? '';
  return path.split(/(?=M)/);
}

/** The distance between two ticks, in pixels. */
function between(ticks: ReadonlyMap<string, number>, from: string, until: string): number {
  return (ticks.get(until) ?? Number.NaN) - (ticks.get(from) ?? Number.NaN);
}

describe('a figure with two logarithmic axes', () => {
  it('shows a power law as a straight line whose slope is the exponent', () => {
    const { body } = linesDrawing(figure, 900);
    const xPowerPx = between(ticksOf(body, 'x'), '64', '4,096') / Math.log10(64);
    const yPowerPx = between(ticksOf(body, 'y'), '100', '10,000') / 2;
    const corners = cornersOf(body);
    expect(corners).to.have.length(4);
    for (const [i, [x, y]] of corners.slice(1).entries()) {
      const [beforeX, beforeY] = corners[i] ?? [0, 0];
      const slope = (y - beforeY) / yPowerPx / ((x - beforeX) / xPowerPx);
      expect(slope).to.be.closeTo(0.5, 0.005);
    }
  });

  const ticks: readonly (readonly [greatest: number, width: number, want: readonly string[]])[] = [
    [8, 900, ['1', '2', '3', '4', '5', '6', '7', '8']],
    [100, 900, ['1', '2', '5', '10', '20', '50', '100']],
    [1e5, 900, ['1', '10', '100', '1,000', '10,000', '100,000']],
    [1e8, 400, ['1', '1,000', '1,000,000']],
  ];
  for (const [greatest, width, want] of ticks) {
    it(`uses round tick values for a range of 1 to ${greatest} at a width of ${width} pixels`, () => {
      const series = [{ ...scaling, points: [1, greatest].map((n) => [n, n] as const) }];
      const x = { name: 'n', logarithmic: true } as const;
      const { body } = linesDrawing({ ...figure, x, series }, width);
      expect([...ticksOf(body, 'x').keys()]).to.deep.equal(want);
    });
  }

  it('omits requested ticks whose labels would overlap', () => {
    const x = { ...figure.x, ticks: [64, 65, 66, 4096] };
    const { body } = linesDrawing({ ...figure, x }, 900);
    expect([...ticksOf(body, 'x').keys()]).to.deep.equal(['64', '4,096']);
  });

  it("clips an error bar at the plot's edge if its lower bound is tiny, and ends it in an arrow if that's 0 or less", () => {
    const lows = [-5, 0, 1e-9, 1000];
    const intervals = SIZES.map((n, i) => [n, lows[i] ?? 0, 2000] as const);
    const { body } = linesDrawing({ ...figure, series: [{ ...scaling, intervals }] }, 900);
    const heights = ticksOf(body, 'y');
    expect([...heights.keys()])
      .to.include.members(['100', '10,000'])
      .and.not.include('10');
    // Tick labels are drawn 4 pixels below their grid lines, so subtract 4 to get the plot's bottom edge.
    const edge = (heights.get('100') ?? 0) - 4;
    const [negative = '', zero = '', tiny = '', whole = ''] = barsOf(body);
    expect(tiny).to.match(new RegExp(String.raw`^M[\d.]+ ${edge}V[\d.]+m-4 0h8$`));
    for (const bar of [negative, zero])
      expect(Number(/^M[\d.]+ ([\d.]+)l3 4l3 -4/.exec(bar)?.[1]) + 4).to.be.below(edge);
    expect(whole).to.match(/^M[\d.]+ [\d.]+h8m-4 0V[\d.]+m-4 0h8$/);
  });
});

/** Draws one single-curve panel for each name, and returns the legend labels. */
function legendOf(names: readonly string[]): readonly string[] {
  const panels = names.map((name, i) => ({ name: `panel ${i}`, series: [{ ...scaling, name }] }));
  const { body } = linesDrawing({ ...figure, series: [], panels }, 900);
  return [...body.replaceAll(/<tspan[^>]*>/g, '^').matchAll(/>(fanout[^<:]*)</g)].map(
    ([, text = '']) => text,
  );
}

describe('a figure with several panels', () => {
  it("shows one shared legend unless the panels' curves have different names", () => {
    expect(legendOf(['fanout = 1', 'fanout = 1'])).to.deep.equal(['fanout = 1']);
    expect(legendOf(['fanout = 1, n^1', 'fanout = 1, n^2'])).to.deep.equal([
      'fanout = 1, n^1',
      'fanout = 1, n^2',
    ]);
  });
});
