/** Builds report pages from simulated runs, and checks the invariants that every page must satisfy. */
import { expect } from 'chai';
import { pageOf } from '../../../pkg/lab/report/page.ts';
import type { Figure, LinesFigure, MessagesFigure, Page } from '../../../pkg/report/page.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { simulateResult } from '../experiments/simulate-result.ts';
import type {
  ExperimentConfig,
  ExperimentPlan,
  Result,
} from '../../../pkg/experiment/experiment.ts';
import { planRun } from '../../../pkg/lab/planner.ts';

export interface SimulatedPage {
  readonly page: Page;
  readonly result: Result;
  readonly plan: ExperimentPlan;
  readonly records: readonly TraceRecord[];
}

export async function simulatePage(config: ExperimentConfig, seed: number): Promise<SimulatedPage> {
  const { result, records } = await simulateResult(config, seed);
  const { plan } = planRun(config, seed).setup;
  return { page: pageOf(result, plan, records), result, plan, records };
}

/** Returns the page's first figure of this kind, or a later one if you pass its zero-based index as `place`. */
export function figureOf<K extends Figure['kind']>(
  { figures }: Pick<Page, 'figures'>,
  kind: K,
  place = 0,
): Extract<Figure, { kind: K }> {
  const found = figures.filter((figure): figure is Extract<Figure, { kind: K }> => {
    return figure.kind === kind;
  })[place];
  if (found === undefined) throw new Error(`no figure ${place} of the kind ${kind}`);
  return found;
}

/** Asserts the invariants that the rendering code relies on. */
export function expectValidPage(page: Page, ids: readonly string[] = []): void {
  // Reject NaN and Infinity, which JSON can't represent. We collect the bad fields and assert once, because one
  // assertion per number would be slow.
  const wrong: string[] = [];
  JSON.stringify(page, (name, value: unknown) => {
    if (typeof value === 'number' && !Number.isFinite(value)) wrong.push(name);
    return value;
  });
  expect(wrong, "fields that aren't finite numbers").to.deep.equal([]);
  expect(page.summary).to.match(/^.+[^.\s]$/);
  // A node's name keeps its case at the start of a sentence.
  if (!ids.includes(page.summary.split(/[ ,]/)[0]!))
    expect(page.summary).to.match(/^(?:[A-Z0-9]|n\d)/);
  for (const figure of page.figures) {
    expect(figure.title, figure.kind).to.match(/^\S.*[^.\s]$/);
    expect(figure.caption, figure.title).to.match(/^[A-Z].*\.$/s);
    expect(`${figure.title} ${figure.caption}`).to.not.match(/undefined|NaN|Infinity|\[object/);
    if (figure.kind === 'lines') expectLines(figure);
    if (figure.kind === 'messages') expectMessages(figure);
  }
}

function expectLines({ series, areas = [], plane, title, y, marks = [] }: LinesFigure): void {
  expect(series.length + marks.length, title).to.be.above(0);
  for (const { points, name } of [...series, ...areas]) {
    const xs = points.map(([x]) => x);
    if (plane === undefined) expect(isAscending(xs), `${title}: ${name}`).to.equal(true);
  }
  for (const { points } of series) {
    for (const [, value] of points) {
      if (y.logarithmic === true && value !== null) expect(value, title).to.be.at.least(0);
      // Round the value to find its label, because a point on a categorical axis may be offset slightly from that
      // label.
      if (y.names !== undefined && value !== null)
        expect(y.names[Math.round(value)]).to.be.a('string');
    }
  }
}

function expectMessages({ nodes, messages, bands, events, endMs, from }: MessagesFigure): void {
  const { texts, bodies = texts, ...columns } = messages;
  expect(bodies).to.have.length(texts.length);
  const { length } = messages.from;
  for (const [name, column] of Object.entries(columns)) expect(column, name).to.have.length(length);
  const places = [...messages.from, ...messages.to, ...events.map(({ node }) => node)];
  expect(places.every((place) => nodes[place] !== undefined)).to.equal(true);
  expect(messages.text.every((place) => texts[place] !== undefined)).to.equal(true);
  expect(isAscending(messages.sentMs)).to.equal(true);
  for (const [i, receivedMs] of messages.receivedMs.entries()) {
    const isReceived = messages.fate[i] === 'received';
    const isRight =
      receivedMs === null ? !isReceived : isReceived && receivedMs >= (messages.sentMs[i] ?? 0);
    if (!isRight) expect.fail(`message ${i}: ${messages.fate[i]} at ${receivedMs} ms`);
  }
  for (const { from: begin, until } of bands) {
    expect(begin).to.be.at.most(until);
    expect(until).to.be.at.most(endMs);
  }
  if (from !== undefined) expect(from[0]).to.be.below(from[1]);
}

function isAscending(numbers: readonly number[]): boolean {
  return numbers.every((number, i) => i === 0 || number >= (numbers[i - 1] ?? 0));
}
