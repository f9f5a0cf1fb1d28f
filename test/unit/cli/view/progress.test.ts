import { Writable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { createProgressView } from '../../../../pkg/cli/view/progress.ts';
import { loadConfig } from '../../../../pkg/config/load.ts';
import { SMALL, SMALL_GOSSIP } from '../../../support/experiments/config.ts';
import { expectMentions } from '../../../support/facts.ts';
import { ending, record, round, startUp } from '../../../support/experiments/run-events.ts';
import { PROGRESS } from '../../../support/texts.ts';

const EVENTS = [...startUp(3), ...round(0, { n1: 1, n2: 2, n3: 3 }), ending('interrupted')];

/** Returns what a progress view writes when it observes `EVENTS`. */
function outputOf(isTTY: boolean, { quiet = false, yaml = SMALL, events = EVENTS } = {}): string {
  let text = '';
  const stream = new Writable({
    write: (chunk: unknown, _encoding, done) => {
      text += String(chunk);
      done();
    },
  });
  const out = Object.assign(stream, { isTTY, columns: 80, rows: 24 }) as unknown;
  const config = loadConfig({ file: 'x.yaml', text: yaml });
  const view = createProgressView({ config, seed: 7, out: out as NodeJS.WriteStream, quiet });
  for (const event of events) view.observe(event);
  view.end();
  const ended = text;
  view.end();
  expect(text).to.equal(ended);
  return text;
}

/** The number of leading characters to search for when locating the heading in the output. */
const HEAD_CHARS = 12;

/**
 * Returns the last frame drawn on a terminal, starting at its heading. The heading is also the first line of piped
 * output.
 */
function picture(head: string, yaml?: string): string[] {
  const text = stripVTControlCharacters(outputOf(true, { yaml }));
  // The heading may wrap, so search only for its start.
  const last = text.slice(text.lastIndexOf(head.slice(0, HEAD_CHARS)));
  return last.split('\n').map((line) => line.trimEnd());
}

describe('createProgressView', () => {
  it('writes plain progress lines when the output is a pipe', () => {
    const [head = '', ...lines] = outputOf(false).split('\n');
    expectMentions(head, 'x', 3, 'async-crash', 'select', 1, 0.001, 7);
    const [first = '', last = '', end] = lines.slice(-3);
    expect(first).to.match(PROGRESS.round(0));
    expectMentions(first, 2, 3);
    expect(last).to.match(PROGRESS.ending);
    expectMentions(last, 'interrupted');
    expect(end).to.equal('');
  });

  it('leaves out repetitive lines only if there are thousands of nodes', () => {
    const decisions = Array.from({ length: 30 }, (_, i) =>
      record(`n${i + 1}`, 'decide', { value: 1 }),
    );
    const events = [...decisions.flat(), ending('interrupted')];
    const [few = '', many = ''] = [1000, 1001].map((count) => {
      const yaml = `{experiment: protocol, protocol: {file: examples/protocol/start.mjs}, nodes: {count: ${count}}}`;
      return outputOf(false, { yaml, events });
    });
    expect(few).to.include('n30 decided').and.not.include('Leaving out');
    expect(many).to.include('n10 decided').and.not.include('n11 decided');
    expectMentions(many, 'Leaving out', 'interrupted');
  });

  it('draws a live display on a terminal, and leaves the last frame on screen', () => {
    const [head = ''] = outputOf(false).split('\n');
    const shownRows = picture(head);
    const [columns = '', row = '', last = '', ...end] = shownRows.slice(
      shownRows.findIndex((line) => line.includes('Spread')),
    );
    expect(row).to.match(/^ +0 +2 +█+ +3\/3$/);
    expect(columns).to.have.length(row.length);
    expectMentions(last, 'interrupted');
    expect(end).to.deep.equal(['']);
  });

  it('writes nothing in quiet mode', () => {
    expect(outputOf(true, { quiet: true })).to.equal('');
    expect(outputOf(false, { quiet: true })).to.equal('');
  });

  it('shows gossip-specific progress in both a pipe and a terminal', () => {
    const yaml = SMALL_GOSSIP;
    const [head = '', ...lines] = outputOf(false, { yaml }).split('\n');
    expectMentions(head, 'x', 4, 10, 'reliable', 7);
    const [running, last, end] = lines.slice(-3);
    expect(running).to.match(PROGRESS.running);
    expect(last).to.match(PROGRESS.ending);
    expect(end).to.equal('');
    const [, begun = '', ...rest] = picture(head, yaml);
    expectMentions(begun, 0, 10);
    expectMentions(rest.at(-2) ?? '', 'interrupted');
    expect(rest.at(-1)).to.equal('');
  });
});
