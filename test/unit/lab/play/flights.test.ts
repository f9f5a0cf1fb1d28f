import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Flight } from '../../../../pkg/lab/play/flights.ts';
import { play, type PlayedRun } from '../../../../pkg/lab/play/play.ts';
import type { Delivery } from '../../../../pkg/sim/deliveries.ts';
import { experimentOf } from '../../../support/experiments/simulate.ts';

function run(deliveries?: readonly Delivery[], faults: object = {}): Promise<PlayedRun> {
  const experiment = experimentOf({
    engine: 'sim',
    nodes: { count: 4, inputs: [1, 2, 3, 4] },
    agreement: { f: 1, epsilon: 0.1 },
    network: { delayMs: { min: 5, max: 50 }, ...(deliveries && { deliveries }) },
    faults,
  });
  return play(experiment, { seed: 1 });
}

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

    const after = await run([
      { message: last!.id, from: last!.from, to: last!.to, atMs: (now + next) / 2 },
    ]);
    expect(after.steps.kept.slice(0, place + 1)).to.deep.equal(
      before.steps.kept.slice(0, place + 1),
    );
    expect(after.steps.kept[place + 1]).to.include({
      node: last!.to,
      event: `value from ${last!.from}`,
    });
    expect(after.result.verdict).to.equal('pass');
    expect(after.result.warnings).to.equal(undefined);
  });

  it("don't move the random faults when they're delivered early", async () => {
    const faults = { random: { pauses: 1 } };
    const before = await run(undefined, faults);
    const early = before.flights
      .filter(({ sentMs }) => sentMs < 1)
      .map(({ id, from, to }) => ({ message: id, from, to, atMs: 1 }));
    const after = await run(early, faults);
    expect(after.result.config.faults.schedule).to.have.length(1);
    expect(after.result.config.faults).to.deep.equal(before.result.config.faults);
  });

  it('cause a warning if a delivery names a message that the run lacks', async () => {
    const plain = await run();
    const { id, from, to } = plain.flights[0]!;
    const last = plain.flights.at(-1)!;
    const { result, steps } = await run([
      { message: id, from: to, to: from, atMs: 2 },
      { message: last.id, from: last.from, to: last.to, atMs: 2 },
    ]);
    expect(result.warnings).to.have.length(2);
    expect(steps).to.deep.equal(plain.steps);
  });
});
