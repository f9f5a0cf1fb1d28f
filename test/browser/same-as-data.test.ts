/** Opens the page of every kind of experiment and command, and compares it with the exit code and the JSON. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect } from 'chai';
import { after, before, describe, it } from 'mocha';
import type { Browser, Locator, Page } from 'playwright-core';
import { duration, formatRoundedUp, formatShort } from '../../pkg/core/rounding.ts';
import type { Summary } from '../../pkg/lab/sweep/stats.ts';
import type { CheckLine } from '../../pkg/report/page.ts';
import { long, longIf } from '../support/effort.ts';
import { openPage, startBrowser } from '../support/pages/browser.ts';
import { REPO_ROOT } from '../support/repository.ts';
import { temporaryFolders } from '../support/temporary.ts';

const VERDICTS = ['pass', 'fail', 'error', 'unknown'];

const set = (...settings: readonly string[]) => settings.flatMap((one) => ['--set', one]);
const FEW_RUMORS = ['examples/gossip.yaml', ...set('gossip.messages.count=5')];
const SHORT_LOAD = ['examples/broadcast.yaml', ...set('nodes.count=5', 'broadcast.loadMs=500')];

const CRASHES = set(
  'faults.schedule=[{fault: crash, nodes: [n17], atMs: 0}, {fault: crash, nodes: [n19], atMs: 900}]',
  'gossip.messages.from=[n1]',
);
const LARGE = set('nodes.count=2000');

/** A parsed JSON file. */
type Data = ReturnType<typeof JSON.parse>;

/** The fields that a page quotes: a list for each heading or caption that has numbers, from top to bottom. */
type Quoted = (result: Data) => readonly (readonly number[])[];

const countOf = (nodes: readonly Data[], fate: string): number =>
  nodes.filter((node) => node.fate === fate).length;

/** A decision is a number, a fraction such as `1/4`, or a list of those. */
const decisionOf = (nodes: readonly Data[]): number[] =>
  [nodes.find(({ decision }) => decision !== null).decision].flat().map((value) => {
    const [above, below = 1] = String(value).split('/').map(Number);
    return above! / below;
  });

const agreed = ({ nodes }: Data): number[] => [
  countOf(nodes, 'correct'),
  nodes.length,
  ...decisionOf(nodes),
];

const slowestDetection = ({ measures }: Data): number[] => [
  Math.max(...Object.values<Data>(measures.membership.detectionMs).map(({ max }) => max)),
];

const RUNS: readonly (readonly [kind: string, verdict: string, args: readonly string[], Quoted])[] =
  [
    [
      'agreement with crashes',
      'pass',
      ['config.yaml'],
      (result) => [
        [...agreed(result), countOf(result.nodes, 'crashed')],
        [result.roundsToAgreement],
      ],
    ],
    [
      'agreement',
      'fail',
      ['examples/controls/median.yaml'],
      ({ nodes, rounds }) => {
        const { round, spread } = rounds.at(-1);
        const first = rounds.find((other: Data) => other.spread === spread).round;
        return [
          [round, countOf(nodes, 'correct'), spread],
          [round, spread],
          [first, spread],
        ];
      },
    ],
    [
      'vectors',
      'pass',
      ['examples/vectors-liars.yaml'],
      (result) => [
        agreed(result),
        [
          result.rounds.find(({ diameter }: Data) => diameter <= result.config.vectors.epsilon)
            .round,
        ],
      ],
    ],
    [
      'vectors',
      'fail',
      ['examples/controls/vectors-liar.yaml'],
      (result) => {
        const [outside, { length }] = [result.outsideHull.length, result.nodes[0].input];
        // Each coordinate has a figure, whose caption gives its number.
        const others = Array.from({ length: length - 1 }, (_, i) => [[i + 2, length], [i + 2]]);
        return [[...agreed(result), outside], [outside], [1], ...others.flat()];
      },
    ],
    [
      'clocks',
      'pass',
      ['examples/clocks.yaml'],
      ({ nodes, rounds }) => [
        [countOf(nodes, 'correct'), rounds.at(-1).skewMs, rounds.at(-1).boundMs],
      ],
    ],
    [
      'clocks',
      'fail',
      ['examples/controls/clocks-third.yaml'],
      ({ nodes, rounds }) => [
        [countOf(nodes, 'correct'), rounds.at(-1).skewMs],
        [Math.max(...rounds.map(({ skewMs }: Data) => skewMs))],
      ],
    ],
    [
      'rumors',
      'pass',
      FEW_RUMORS,
      ({ nodes, measures: { rumors } }) => [
        [rumors.rumors, nodes.length],
        [rumors.lastDeliveryMs.p50, rumors.lastDeliveryMs.max],
      ],
    ],
    [
      'rumors with crashes',
      'pass',
      [...FEW_RUMORS, ...CRASHES],
      ({ nodes, measures }) => [[measures.rumors.rumors, countOf(nodes, 'correct')]],
    ],
    [
      'a large-scale rumor with crashes',
      'pass',
      ['examples/million.yaml', ...LARGE],
      ({ crowd, measures }) => [
        [measures.rumors.coverage, crowd.nodes - crowd.crashed],
        [crowd.crashed, crowd.nodes],
        [crowd.rumors[0].missed, crowd.nodes - crowd.crashed],
      ],
    ],
    [
      'a large-scale rumor in rounds',
      'pass',
      ['examples/million.yaml', ...LARGE, ...set('gossip.mode=push-pull')],
      ({ crowd, measures }) => [
        [crowd.nodes - crowd.crashed],
        [crowd.crashed, crowd.nodes],
        [measures.rumors.rounds],
      ],
    ],
    [
      'large-scale averaging',
      'pass',
      ['examples/million-average.yaml', ...LARGE],
      ({ crowd, measures: { averaging } }) => [
        [crowd.nodes, averaging.mean, averaging.error],
        [averaging.mean],
      ],
    ],
    [
      'averaging',
      'pass',
      ['examples/averaging.yaml'],
      ({ nodes, measures: { averaging } }) => [
        [nodes.length, averaging.mean, averaging.error],
        [averaging.mean],
        [averaging.varianceFactor],
      ],
    ],
    [
      'membership',
      'pass',
      ['examples/failure-detection.yaml'],
      (result) => [slowestDetection(result), slowestDetection(result)],
    ],
    [
      'membership',
      'fail',
      ['examples/failure-detection.yaml', ...set('membership.detectMs=10')],
      (result) => [slowestDetection(result)],
    ],
    [
      'broadcast',
      'pass',
      SHORT_LOAD,
      ({ measures: { broadcasts, stable, stableLatencies } }) => [
        [broadcasts, stableLatencies['1']],
        [broadcasts],
        [stableLatencies['0.5']],
        // The caption also says that a latency can be 0.
        [stable, 0],
      ],
    ],
    [
      'broadcast',
      'fail',
      [...SHORT_LOAD, ...set('broadcast.variant=flood', 'network.loss=0.9')],
      ({ measures }) => [[measures.broadcasts]],
    ],
    [
      'custom protocol',
      'pass',
      ['examples/average/average-fixed.yaml'],
      ({ nodes, config }) => [[nodes.length, config.protocol.forMs]],
    ],
    [
      'custom protocol',
      'fail',
      ['examples/average/average.yaml'],
      (result) => [numbersInCheck(result, 'conservation')],
    ],
    [
      'custom protocol with decisions',
      'pass',
      ['examples/protocol/ben-or.yaml'],
      (result) => [
        [...agreed(result), result.measures.rounds],
        [countOf(result.nodes, 'correct'), ...decisionOf(result.nodes)],
        [result.measures.rounds],
      ],
    ],
    [
      'custom protocol with a leader',
      'pass',
      ['examples/protocol/raft-election.yaml'],
      ({ nodes, config, measures }) => [
        [nodes.length, config.protocol.forMs, measures.elections],
        [measures.elections],
      ],
    ],
    [
      'custom protocol with requests and a crash',
      'pass',
      ['examples/protocol/store.yaml'],
      (result) => [numbersInCheck(result, 'termination')],
    ],
  ];

describe('a page', () => {
  const temporaryFolder = temporaryFolders();
  let browser: Browser;

  before(async function () {
    browser = await startBrowser(this);
  });
  after(async () => browser?.close());

  /** Runs a command, opens its page, and checks the page's verdict against the exit code. */
  async function visit(verdict: string, ...args: readonly string[]) {
    const folder = join(temporaryFolder(), 'out');
    const { status, stdout, stderr } = spawnSync(
      process.execPath,
      ['cmd/murmuration.js', ...args, '--out', folder],
      { cwd: REPO_ROOT, encoding: 'utf8' },
    );
    expect(VERDICTS[status!], stdout + stderr).to.equal(verdict);
    const { page, complaints } = await openPage(
      browser,
      pathToFileURL(join(folder, 'report.html')).href,
    );
    expect(await page.locator('header .verdict').getAttribute('class')).to.equal(
      `verdict ${verdict}`,
    );
    await page.evaluate("for (const it of document.querySelectorAll('details')) it.open = true");
    const text = (name: string) => readFileSync(join(folder, name), 'utf8');
    return {
      page,
      complaints,
      stdout,
      text,
      json: (name: string) => JSON.parse(text(name)),
      main: async () => (await page.locator('main').textContent())!,
      figure: (title: string | RegExp) =>
        page.locator('.figure', { has: page.locator('h2', { hasText: title }) }).first(),
    };
  }

  const run = (verdict: string, ...args: readonly string[]) =>
    visit(verdict, 'run', ...args, '--engine', 'sim', '--seed', '7');

  for (const [row, [kind, verdict, args, quoted]] of RUNS.entries()) {
    longIf(row % 2 === 1 || row > 16)(
      `shows what result.json says about ${kind} (${verdict}), and saves every figure's data`,
      async () => {
        const { page, json, main, complaints } = await run(verdict, ...args);
        const result = json('result.json');
        const { summary, checks } = result;
        await expectQuoted(page, quoted(result));
        expect(await page.locator('h1').textContent()).to.equal(summary);
        const failed = checks.filter((check: CheckLine) => check.verdict === 'fail');
        expect(await page.locator('.check.fail').count()).to.equal(failed.length);
        for (const { detail } of checks) expect(await main()).to.include(detail);
        for (const figure of await page.locator('.figure').all()) {
          const [shown, file] = [await rowsOf(figure), await saved(figure, 'CSV')];
          expect(file.split('\r\n').length - 1).to.be.at.least(shown.length);
          expect(shown.length).to.be.above(1);
          expect(file).to.not.match(/undefined|NaN/);
        }
        expect(await labelsOutside(page)).to.deep.equal([]);
        expect(complaints).to.deep.equal([]);
      },
    );
  }

  it('lists each node as result.json does, and offers a command that works outside the project', async () => {
    const { page, json, figure } = await run('pass', 'config.yaml');
    const { nodes, faults, traffic } = json('result.json');
    expect(await page.locator('.figure h2').first().textContent()).to.equal('Nodes');
    const [head, ...rows] = await rowsOf(figure('Nodes'));
    const column = (name: string) => rows.map((row) => row[head!.indexOf(name)]);
    const field = (name: string) =>
      nodes.map((node: Record<string, number>) => String(node[name] ?? ''));
    for (const name of ['Input', 'Fate', 'Decision'])
      expect(column(name)).to.deep.equal(field(name.toLowerCase()));
    for (const { node, afterSends, round } of faults) {
      const i = column('Node').indexOf(node);
      expect([column('Messages sent')[i], column('Crash round')[i]]).to.deep.equal([
        `${afterSends}`,
        `${round}`,
      ]);
    }
    expect(column('Messages sent').reduce((sum, text) => sum + Number(text), 0)).to.equal(
      traffic.sent,
    );
    const command = `${await page.locator('footer code').textContent()} --out ${temporaryFolder()}`;
    expect(spawnSync(command, { shell: true, cwd: REPO_ROOT }).status, command).to.equal(0);
  });

  it('lists crashed nodes first if there are many, and marks them in the rumor figures', async () => {
    const { figure, page } = await run('pass', ...FEW_RUMORS, ...CRASHES);
    const rows = await rowsOf(figure('Nodes'));
    expect(rows.slice(1, 4).map((row) => row.slice(0, 2))).to.deep.equal([
      ['n17', 'crashed'],
      ['n19', 'crashed'],
      ['n1', 'correct'],
    ]);
    expect((await saved(figure('Nodes'), 'CSV')).split('\r\n')).to.have.length(22);
    const trees = await page.locator('.figure.trees svg').textContent();
    expect(trees).to.include('crashed first: n17').and.not.include('never reached');
  });

  // With these settings, rounding the error up and rounding it to the nearest give different figures.
  for (const [size, args] of [
    ['a small', ['examples/averaging.yaml', ...set('averaging.cycles=19')]],
    ['a large-scale', ['examples/million-average.yaml', ...LARGE, ...set('averaging.cycles=28')]],
  ] as const) {
    longIf(size !== 'a small')(
      `gives the same error in the headline of ${size} averaging run as in its check`,
      async () => {
        const { page, json } = await run('pass', ...args);
        const result = json('result.json');
        const { error } = result.measures.averaging;
        expect(formatRoundedUp(error)).to.not.equal(formatShort(error, 2));
        const [checked] = numbersInCheck(result, 'average');
        expect(valuesIn((await page.locator('h1').textContent())!).at(-1)).to.equal(checked);
      },
    );
  }

  long('keeps the labels of a sweep with tiny values inside their figures', async () => {
    const { page } = await visit(
      'pass',
      'run',
      'examples/papers/push-flow.yaml',
      ...set('sweep.repeat=2'),
    );
    expect(await labelsOutside(page)).to.deep.equal([]);
  });

  it("lists an agreement run's spreads, and doesn't call the values that were used messages", async () => {
    const { json, figure } = await run('pass', 'config.yaml');
    const rows = await rowsOf(figure(/proven bound/));
    const column = rows[0]!.indexOf('measured');
    expect(rows.slice(1).map((row) => Number(row[column]))).to.deep.equal(
      json('result.json')
        .rounds.map(({ spread }: { spread: unknown }) => Number(spread))
        .slice(0, rows.length - 1),
    );
    const [head] = await rowsOf(figure(/values used/));
    expect(head!.join()).to.match(/used/).and.not.match(/sent/i);
  });

  it('counts the messages that result.json does, if they were recorded', async () => {
    const { json, figure } = await run('pass', ...FEW_RUMORS, ...set('trace.level=full'));
    const rows = await rowsOf(figure(/messages/));
    expect(rows.slice(1).reduce((sum, row) => sum + Number(row[1]), 0)).to.equal(
      json('result.json').traffic.sent,
    );
    expect(
      valuesIn(
        (await figure(/messages/)
          .locator('h2')
          .textContent())!,
      ),
    ).to.deep.equal([json('result.json').traffic.sent]);
  });

  it("gives the rumors' times as the terminal does, and follows the chosen rumor", async () => {
    const { page, json, figure } = await run('pass', 'examples/gossip.yaml');
    const { p50, max } = json('result.json').measures.rumors.lastDeliveryMs;
    const [lines, trees] = [figure(/rumors reached/), page.locator('.figure.trees')];
    expect(await lines.locator('h2').textContent())
      .to.include(duration(p50))
      .and.include(duration(max));
    const rows = await rowsOf(lines);
    expect(rows[19 + 1]!.slice(1).map(Number)).to.deep.equal([Number(max.toFixed(2)), 20]);
    expect((await saved(lines, 'CSV')).split('\r\n')).to.have.length(200 * 20 + 2);

    await trees.locator('select').selectOption({ label: 'n1:1 (20 of 20)' });
    expect(await trees.locator('h2').textContent()).to.include('n1:1');
    expect(await saved(trees, 'SVG'))
      .to.include('n1:1')
      .and.include('n1 started the rumor');
    await lines.locator('tbody tr:first-child', { hasText: 'n1:1' }).first().waitFor();
    expect((await saved(trees, 'CSV')).split('\r\n')).to.have.length(200 * 20 + 2);
  });

  it("shows a passing search's counts and worst case", async () => {
    const { json, main, figure } = await visit(
      'pass',
      'sim',
      'examples/own-rule/middle.yaml',
      '--runs',
      '6',
      '--seed',
      '1',
    );
    const { tally, worst } = json('search.json');
    expect(await rowsOf(figure('Verdicts'))).to.deep.include(['pass', `${tally.pass}`]);
    expect(await main()).to.include(`at least ${worst.factor}`);
  });

  long(
    "names a failing search's operations and message types, and filters the table with the diagram",
    async () => {
      const { page, json, main, figure } = await visit(
        'fail',
        'sim',
        'examples/protocol/primary-backup.yaml',
        '--seed',
        '20',
        ...set('faults.random.partitions=1'),
      );
      expect(await main()).to.include(`seed ${json('search.json').failure.seed}`);
      const operations = await rowsOf(figure(/operations/));
      expect(operations.map(([name]) => name).join()).to.match(/^Operation,n\d: .*,n\d: /);
      const diagram = page.locator('.figure.messages');
      const messages = diagram.getByRole('region', { name: 'Messages in view' });
      expect((await rowsOf(messages)).some((row) => row[3]!.startsWith('copy view'))).to.equal(
        true,
      );
      await diagram.getByLabel('Lost messages only').check();
      await messages
        .locator('td', { hasText: /^received$/ })
        .first()
        .waitFor({ state: 'detached' });
      expect((await rowsOf(messages)).length).to.be.above(1);
    },
  );

  for (const [verdict, models] of [
    ['pass', '[async-crash, sync-crash]'],
    ['fail', undefined],
  ] as const) {
    longIf(verdict === 'fail')(
      `lists a sweep's means and intervals by name, and saves sweep.csv (${verdict})`,
      async () => {
        const args =
          models === undefined
            ? [
                'examples/controls/median.yaml',
                ...set('sweep={repeat: 3, faults.liars.strategy: [split-brain, constant]}'),
              ]
            : ['config.yaml', ...set(`sweep={repeat: 3, agreement.model: ${models}}`)];
        const { page, json, text, figure } = await run(verdict, ...args);
        const { cells, repeat } = json('sweep.json');
        const passed = cells.filter(({ verdicts }: Data) => verdicts.pass === repeat);
        const plots = await page.locator('.figure.lines').count();
        expect(plots).to.be.above(0);
        // A plot's heading has no numbers, and its caption says how many runs a point stands for.
        await expectQuoted(page, [
          [verdict === 'pass' ? cells.length * repeat : passed.length, cells.length],
          ...Array.from({ length: plots }, () => [repeat]),
        ]);
        const rows = await rowsOf(figure(/^Total messages/));
        expect(rows.slice(1).map((row) => row.slice(1))).to.deep.equal(
          cells.map(({ values, sent }: { values: object; sent: Summary }) =>
            [...Object.values(values), sent.mean, sent.low ?? '', sent.high ?? ''].map(String),
          ),
        );
        expect(await saved(figure('All combinations'), 'CSV')).to.equal(text('sweep.csv'));
      },
    );
  }

  long('calls a counterexample the shortest only if the terminal does', async () => {
    for (const [count, isShortest] of [
      [3, true],
      [9, false],
    ] as const) {
      const { page, main, stdout } = await visit(
        'fail',
        'explore',
        'examples/model-checking/two-phase.yaml',
        ...set(`nodes.count=${count}`, 'protocol.settings.bug=impatient'),
      );
      expect(/shortest/i.test(stdout)).to.equal(isShortest);
      expect(/shortest|shorter/i.test(await main())).to.equal(isShortest);
      expect(await main()).to.include(`Size: ${count} nodes`);
      expect(await labelsOutside(page)).to.deep.equal([]);
    }
  });
});

/** Finds the numbers in a string, other than those in IDs. `unit` is the value of a number's last digit. */
function numbersIn(text: string): { value: number; unit: number }[] {
  const found = text.matchAll(/(?<![\w.:])(-?\d+(?:,\d{3})*(?:\.(\d+))?)(?:e(-?\d+))?(%| s\b)?/g);
  return [...found].map(([, digits, decimals = '', exponent = '0', suffix = '']) => {
    const scale = 10 ** Number(exponent) * ({ '%': 0.01, ' s': 1000 }[suffix] ?? 1);
    return {
      value: Number(digits!.replaceAll(',', '')) * scale,
      unit: scale / 10 ** decimals.length,
    };
  });
}

function valuesIn(text: string): number[] {
  return numbersIn(text).map(({ value }) => value);
}

function numbersInCheck({ checks }: Data, name: string): number[] {
  return valuesIn(checks.find((check: CheckLine) => check.name === name).detail);
}

/** Sample sizes, quantiles, and confidence levels describe how a figure is drawn, not what happened in the run. */
const ABOUT_THE_DRAWING = /Showing [\d,]+ of [\d,]+| (?:5|50|95)%/g;

/** Checks that the headings and captions have exactly these numbers, rounded to the digits that they show. */
async function expectQuoted(page: Page, fields: ReturnType<Quoted>): Promise<void> {
  // A message diagram's heading has a number only if messages were recorded, which its own test covers.
  const all = await page.locator('h1, .figure:not(.messages) :is(h2, .caption)').allTextContents();
  const texts = all
    .map((text) => text.replaceAll(ABOUT_THE_DRAWING, ''))
    .filter((text) => numbersIn(text).length > 0);
  const shown = texts.map((text, i) =>
    numbersIn(text).map(({ value, unit }, j) => {
      const field = fields[i]?.[j] ?? NaN;
      // Every number has at least two significant digits, even if its trailing zeros are omitted.
      const isRounded = Math.abs(value - field) < Math.min(unit, Math.abs(field) / 10);
      return isRounded ? field : value;
    }),
  );
  expect(shown, texts.join('\n')).to.deep.equal(fields);
}

/** Lists the labels that stick out of their figures, at a desktop's and a phone's width. */
async function labelsOutside(page: Page): Promise<string[]> {
  const found: string[] = [];
  for (const width of [1280, 375]) {
    await page.setViewportSize({ width, height: 800 });
    // Figures are redrawn in the frame after they change size.
    await page.evaluate(
      'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => requestAnimationFrame(done))))',
    );
    const texts: string[] =
      await page.evaluate(`[...document.querySelectorAll('.figure svg text')].filter((text) => {
      const [own, svg] = [text, text.ownerSVGElement].map((it) => it.getBoundingClientRect());
      return own.width > 0 && !text.closest('[clip-path]') && (own.left < svg.left - 1 || own.right > svg.right + 1 || own.top < svg.top - 3 || own.bottom > svg.bottom + 3);
    }).map((text) => text.textContent)`);
    found.push(...texts.map((text) => `${width} px: ${text}`));
  }
  return found;
}

/** Returns the cells of the first table, including its head. */
async function rowsOf(parent: Locator): Promise<string[][]> {
  return await parent
    .locator('table')
    .first()
    .evaluate((table) =>
      [...table.rows].map((row) => [...row.cells].map((cell) => cell.textContent)),
    );
}

async function saved(figure: Locator, format: string): Promise<string> {
  const [download] = await Promise.all([
    figure.page().waitForEvent('download'),
    figure
      .getByRole('button', { name: `Save as ${format}` })
      .first()
      .click(),
  ]);
  return readFileSync(await download.path(), 'utf8');
}
