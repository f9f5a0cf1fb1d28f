/**
 * Converts the points in exported figures back to values using the axis labels, and compares those values with the
 * trace.
 */
import { expect } from 'chai';
import { configOf } from '../../../pkg/config/load.ts';
import { figureFile } from '../../../pkg/report/draw/figure.ts';
import { figureOf, simulatePage } from '../../support/pages/run-pages.ts';

/** The width, in pixels, of a figure for an 85 mm column. */
const WIDTH = 392;

/** Returns a function that converts a pixel position to a value, based on the first and last ticks of a linear axis. */
function axisThrough(ticks: readonly (readonly [pixel: number, value: number])[]) {
  const [[p0, v0], [p1, v1]] = [ticks[0]!, ticks.at(-1)!];
  return (pixel: number) => v0 + ((pixel - p0) * (v1 - v0)) / (p1 - p0);
}

const labelsIn = (line: string) =>
  [...line.matchAll(/<text x="([\d.]+)" y="([\d.]+)"[^>]*>([−-]?[\d.]+)<\/text>/g)].map((match) =>
    match.slice(1).map((text) => Number(text.replace('−', '-'))),
  );

function readChart(svg: string) {
  const lines = svg.split('\n');
  const [yTicks, xTicks] = [/^<path d="M[\d. ]+H/, /^<path d="M[\d. ]+v5/].map((start) =>
    labelsIn(lines.find((line) => start.test(line))!),
  );
  const x = axisThrough(xTicks!.map(([pixel, , value]) => [pixel!, value!]));
  // A label's baseline is 4 pixels below its grid line.
  const y = axisThrough(yTicks!.map(([, pixel, value]) => [pixel! - 4, value!]));
  const pointsOf = (title: string, shiftPx = 0) =>
    [...svg.matchAll(new RegExp(`<title>${title}[^<]*</title><path d="([^"]+)"`, 'g'))]
      .flatMap(([, path]) => [...path!.matchAll(/[ML]([\d.]+) ([\d.]+)/g)])
      .map(([, px, py]) => [Math.round(x(Number(px))) + 0, y(Number(py) + shiftPx)] as const);
  return { pointsOf, tolerance: Math.abs(y(0) - y(0.5)) };
}

async function exported(sections: object) {
  const nodes = { count: 7, inputs: { uniform: { min: 0, max: 1 } } };
  const { page, records } = await simulatePage(
    configOf({ engine: 'sim', nodes, ...sections }, { folder: '.' }),
    1,
  );
  const svg = figureFile(figureOf(page, 'lines'), { width: WIDTH });
  return { svg, records, ...readChart(svg) };
}

const attack = (f: number, value: number) => ({
  experiment: 'agreement',
  agreement: { model: 'sync-graph', f, topology: 'complete' },
  faults: { liars: { nodes: ['n7'], strategy: 'constant', value }, allowOverBudget: true },
});

describe('an exported figure', () => {
  for (const [sections, kind, step] of [
    [attack(0, 2), 'round', 'round'],
    [
      { experiment: 'gossip', averaging: { protocol: 'push-sum' }, network: { loss: 0.3 } },
      'average',
      'cycle',
    ],
  ] as const) {
    it(`shows each node's value in each ${step}`, async () => {
      const { pointsOf, tolerance, records } = await exported(sections);
      for (const node of ['n1', 'n3', 'n6']) {
        const points = pointsOf(`${node}:`);
        expect(points).to.have.length.above(1);
        for (const [at, value] of points) {
          const record = records.find(
            (it) => it.kind === kind && it.node === node && it[step] === at,
          );
          expect(value).to.be.closeTo(Number(record!['value']), tolerance);
        }
      }
    });
  }

  for (const [f, value] of [
    [0, 2],
    [1, 2],
    [1, -1],
    [1, 0.5],
  ] as const) {
    it(`marks a Byzantine value of ${value} at its true position when f is ${f}`, async () => {
      const { svg, pointsOf, tolerance } = await exported(attack(f, value));
      // A diamond's path starts at its top corner, so shift down by 4.5 pixels to get its center.
      const marks = pointsOf('n7 sent', 4.5);
      expect(marks).to.have.length.above(1);
      for (const [, y] of marks) expect(y).to.be.closeTo(value, tolerance);
      expect(svg).to.include('>Byzantine value<');
    });
  }

  it('notes in the legend when a Byzantine value is off the scale', async () => {
    expect((await exported(attack(1, 500))).svg).to.include('off the scale (500)');
  });
});
