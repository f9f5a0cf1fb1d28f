/** A page may only say that a fault hit a node if it did, and must count faults as the terminal does. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { figureSvg } from '../../../pkg/report/draw/figure.ts';
import { textWidth } from '../../../pkg/report/draw/text.ts';
import type { LinesFigure, Page } from '../../../pkg/report/page.ts';
import { figureOf, simulatePage } from '../../support/pages/run-pages.ts';

async function pageWith(...schedule: readonly object[]): Promise<Page> {
  const experiment = {
    experiment: 'gossip',
    engine: 'sim',
    nodes: { count: 10 },
    membership: { detectMs: 3000 },
    forMs: 12_000,
    faults: { schedule },
  };
  return (await simulatePage(configOf(experiment, { folder: '.' }), 1)).page;
}

const fault = (name: string, node: string, atMs: number, forMs?: number): object => ({
  fault: name,
  nodes: [node],
  atMs,
  ...(forMs !== undefined && { forMs }),
});

/** Lists the labels that start left of the figure or end right of it. */
function cutOffLabels(svg: string, width: number): readonly string[] {
  const labels = [...svg.matchAll(/<text x="([-\d.]+)"([^>]*)>([^<]*)</g)];
  expect(labels).to.not.have.length(0);
  return labels.flatMap(([, x, attributes = '', text = '']) => {
    const px = textWidth(text, Number(/font-size="(\d+)/.exec(attributes)?.[1] ?? 12));
    const share = attributes.includes('"end"') ? 1 : attributes.includes('"middle"') ? 0.5 : 0;
    const left = Number(x) - share * px;
    return left < -1 || left + px > width + 1 ? [text] : [];
  });
}

describe("a page's sentences about faults", () => {
  for (const [name, [schedule, sentences]] of Object.entries({
    'a restart': [[fault('restart', 'n1', 1000, 500)], ['n1 crashed and restarted.']],
    'a restart that outlasts the run': [[fault('restart', 'n1', 1000, 50_000)], ['n1 crashed.']],
    'a restart that a crash cancels': [
      [fault('restart', 'n1', 1000, 2000), fault('crash', 'n1', 2000)],
      ['n1 crashed.'],
    ],
    'two restarts that overlap': [
      [fault('restart', 'n1', 1000, 2000), fault('restart', 'n1', 2000, 2000)],
      ['n1 crashed and restarted.'],
    ],
    'a pause and an overload of a node that is down': [
      [
        fault('restart', 'n1', 1000, 5000),
        fault('pause', 'n1', 2000, 500),
        fault('burn', 'n1', 3000, 500),
      ],
      ['n1 crashed and restarted.'],
    ],
    'a pause of two nodes, one of which has crashed': [
      [fault('crash', 'n1', 1000), { fault: 'pause', nodes: ['n1', 'n2'], atMs: 2000, forMs: 900 }],
      ['n1 crashed.', 'n2 was paused.'],
    ],
    "a pause of a node that hasn't joined": [
      [fault('pause', 'n1', 1000, 500), fault('join', 'n1', 3000)],
      ['n1 joined late.'],
    ],
  } as const))
    it(`say what happened after ${name}`, async () => {
      const { about } = await pageWith(...schedule);
      expect(about.filter((sentence) => /^n\d/.test(sentence))).to.deep.equal(sentences);
    });
});

describe('the failure detection figure', () => {
  const schedule = [fault('pause', 'n3', 1000, 10_000), fault('partition', 'n7', 2000, 5000)];

  it('marks only the partitioned node, in its own block and as an observer', async () => {
    const { groups } = figureOf(await pageWith(fault('partition', 'n7', 2000, 5000)), 'spans');
    expect(groups).to.have.length.above(1);
    const marked = groups
      .flatMap((group) => [group, ...group.rows])
      .filter(({ bands = [] }) => bands.length > 0);
    expect(marked.map(({ name }) => name)).to.deep.equal(groups.map(() => 'n7'));
  });

  it("says why an impaired node didn't detect a failure", async () => {
    const page = await pageWith(fault('pause', 'n3', 1000, 50_000), fault('crash', 'n5', 6000));
    expect(figureOf(page, 'spans').title).to.equal(
      "n3 was paused, and didn't detect that n5 had stopped",
    );
  });

  for (const width of [360, 1200])
    it(`has room for its labels at a width of ${width}`, async () => {
      const page = await pageWith(
        ...schedule,
        fault('burn', 'n7', 500, 500),
        fault('pause', 'n7', 8000, 900),
      );
      expect(cutOffLabels(figureSvg(figureOf(page, 'spans'), width), width)).to.deep.equal([]);
    });
});

describe("a fault's label in a line chart", () => {
  it('stays inside the figure if the fault starts late', () => {
    const text = 'n7 is partitioned from the others';
    const figure: LinesFigure = {
      kind: 'lines',
      title: '',
      caption: '',
      x: { name: 'round' },
      y: { name: 'value' },
      series: [{ name: 'n1', role: 'faint', points: [0, 10].map((x) => [x, x]) }],
      bands: [{ from: 9, until: 10, role: 'partition', text }],
    };
    expect(cutOffLabels(figureSvg(figure, 360), 360)).to.not.include(text);
  });
});
