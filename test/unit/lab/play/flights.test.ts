import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Flight } from '../../../../pkg/lab/play/flights.ts';
import { play, type PlayedRun, type PlayOptions } from '../../../../pkg/lab/play/play.ts';
import { experimentOf } from '../../../support/experiments/simulate.ts';

const EXPERIMENT = experimentOf({
  nodes: { count: 4, inputs: [1, 2, 3, 4] },
  agreement: { f: 1, epsilon: 0.1 },
  network: { delayMs: { min: 5, max: 50 } },
});

const run = (hurried: PlayOptions['hurried'] = []): Promise<PlayedRun> =>
  play(EXPERIMENT, { seed: 1, hurried });

/** Returns the messages that are in flight at the given time. */
const waitingAt = ({ flights }: PlayedRun, atMs: number): readonly Flight[] =>
  flights.filter(({ sentMs, receivedMs }) => sentMs <= atMs && (receivedMs ?? Infinity) > atMs);

describe('in-flight messages during playback', () => {
  it('include every received message and its arrival time', async () => {
    const { flights, records } = await run();
    const received = records.filter(({ kind, over }) => kind === 'receive' && over !== true);
    expect(flights.filter(({ receivedMs }) => receivedMs !== null)).to.have.length(received.length);
    for (const { id, from, node, at } of received) {
      const flight = flights.find((one) => one.id === id);
      expect(flight).to.include({ from, to: node, receivedMs: at });
    }
  });

  it('can be chosen for delivery in the next step without changing earlier steps', async () => {
    const before = await run();
    const place = 9;
    const now = before.steps.kept[place]!.atMs;
    const [last] = waitingAt(before, now).toSorted((a, b) => b.receivedMs! - a.receivedMs!);
    const next = before.steps.kept[place + 1]!.atMs;
    expect(last!.receivedMs).to.be.above(next);

    const after = await run([[last!.id, (now + next) / 2]]);
    expect(after.steps.kept.slice(0, place + 1)).to.deep.equal(
      before.steps.kept.slice(0, place + 1),
    );
    expect(after.steps.kept[place + 1]).to.include({
      node: last!.to,
      event: `value from ${last!.from}`,
    });
    expect(after.result.verdict).to.equal('pass');
  });
});
