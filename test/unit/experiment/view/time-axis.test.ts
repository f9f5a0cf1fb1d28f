import { expect } from 'chai';
import { describe, it } from 'mocha';
import { MASTER, nodeId } from '../../../../pkg/core/ids.ts';
import type { Json } from '../../../../pkg/core/json.ts';
import { faultText } from '../../../../pkg/experiment/view/fault-text.ts';
import { messagesFigure } from '../../../../pkg/experiment/view/messages-figure.ts';
import { roundEventsOf } from '../../../../pkg/experiment/view/round-events.ts';
import { bandsOf, indicesById } from '../../../../pkg/experiment/view/time-axis.ts';
import type { TraceRecord } from '../../../../pkg/trace/record.ts';
import { expectMentions, textMentions } from '../../../support/facts.ts';
import { Timeline } from '../../../../pkg/trace/timeline.ts';

const [n1, n2] = [nodeId('n1'), nodeId('n2')];

const record = (
  at: number,
  kind: string,
  fields: Readonly<Record<string, Json>> = {},
  node = MASTER,
): TraceRecord => ({ node, seq: 0, at, kind, ...fields });

const fault = (at: number, kind: string, turn: string, ...nodes: readonly Json[]): TraceRecord =>
  record(at, 'fault', { action: { kind, direction: 'both' }, turn, nodes });

const END = record(2000, 'end', { orderly: true, cause: 'over', runMs: 2000 });

describe('the progress line for the end of a fault', () => {
  const deaths: Readonly<Record<string, TraceRecord>> = {
    'reported its own crash': record(100, 'crash', { afterSends: 3 }, n2),
    'was killed by the schedule': fault(100, 'crash', 'begin', 'n2'),
    'the master reported as gone': record(100, 'gone', { id: 'n2', planned: false, cause: 'x' }),
  };
  for (const [how, death] of Object.entries(deaths)) {
    for (const kind of ['pause', 'partition']) {
      it(`omits a node that ${how} before the ${kind} ended`, () => {
        const dead = new Timeline();
        dead.observe(death);
        const both = faultText(fault(200, kind, 'heal', 'n1', 'n2'), dead) ?? '';
        expectMentions(both, 'n1');
        expect(textMentions(both, 'n2')).to.equal(false);
        expect(faultText(fault(200, kind, 'heal', 'n2'), dead)).to.equal(undefined);
        dead.observe(record(300, 'back', { id: 'n2' }));
        expectMentions(faultText(fault(400, kind, 'heal', 'n2'), dead) ?? '', 'n2');
      });
    }
  }

  it("omits a node that's still paused by another fault", () => {
    const turns = [fault(1, 'pause', 'begin', 'n1'), fault(2, 'pause', 'begin', 'n1', 'n2')];
    const heal = fault(3, 'pause', 'heal', 'n1', 'n2');
    const text = faultText(heal, Timeline.of([...turns, heal])) ?? '';
    expect([textMentions(text, 'n1'), textMentions(text, 'n2')]).to.deep.equal([false, true]);
  });

  it('names the crashed nodes that are restarting', () => {
    const dead = new Timeline();
    dead.observe(fault(100, 'restart', 'begin', 'n2'));
    expectMentions(faultText(fault(200, 'restart', 'heal', 'n2'), dead) ?? '', 'n2');
  });
});

describe('a crash in the report', () => {
  const gone = record(500, 'gone', { id: 'n2', planned: true, cause: 'its link is down' });
  const ids = [n1, n2];

  /** Returns the start time of the node's downtime band and the time of its crash marker. */
  const drawn = (...before: readonly TraceRecord[]): readonly unknown[] => {
    const records = [...before, gone, END];
    const figure = messagesFigure(records, {
      ids,
      events: roundEventsOf(ids, records),
      matters: () => false,
      meaning: '',
    });
    const band = bandsOf(Timeline.of(records), indicesById(ids)).findLast(
      ({ role }) => role === 'dead',
    );
    return [band?.from, figure?.events.findLast(({ role }) => role === 'crash')?.atMs];
  };

  it('appears at the time that the node crashed, not the time that the master noticed', () => {
    const crash = record(100, 'crash', { afterSends: 3 }, n2);
    expect(drawn(crash, record(101, 'counts', {}, n2))).to.deep.equal([100, 100]);
  });

  it("appears at the time that the schedule killed the node, but never before the node's last event", () => {
    expect(drawn(fault(200, 'crash', 'begin', 'n2'))).to.deep.equal([200, 200]);
    const late = record(203, 'round', { round: 1, value: 1 }, n2);
    expect(drawn(fault(200, 'crash', 'begin', 'n2'), late)).to.deep.equal([203, 203]);
  });

  it('appears at the time that the master noticed, if no more precise time is known', () => {
    expect(drawn()).to.deep.equal([500, 500]);
    const before = [fault(100, 'restart', 'begin', 'n2'), record(300, 'back', { id: 'n2' })];
    expect(drawn(...before)).to.deep.equal([500, 500]);
  });
});

describe("an event's tooltip", () => {
  it('shows only the start of a long value, so that the page needs much less memory than the trace', () => {
    const texts = ['n1 emits "tick" 1', `n1 emits "tick" ${'1'.repeat(5000)}`];
    const figure = messagesFigure([END], {
      ids: [n1, n2],
      events: texts.map((text) => ({ node: 0, atMs: 1, label: '', role: 'other', text })),
      matters: () => false,
      meaning: '',
    });
    const [short, long] = figure!.events.map(({ text }) => text);
    expect(short).to.equal(texts[0]);
    expect(long).to.match(/^n1 emits "tick" 1{200,400}…$/);
  });
});
