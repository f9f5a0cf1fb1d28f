import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis, nodeId } from '../../../../../pkg/core/ids.ts';
import { Random } from '../../../../../pkg/core/random.ts';
import { GossipAveraging } from '../../../../../pkg/algorithms/gossip/averaging/averaging.ts';
import {
  parseAveragingMessage,
  type AveragingMessage,
} from '../../../../../pkg/algorithms/gossip/averaging/message.ts';
import { Stepper, emittedEventsIn, sendsIn } from '../../../../support/step.ts';
import type { AveragingProtocol } from '../../../../../pkg/algorithms/gossip/plan.ts';
import type { Process } from '../../../../../pkg/core/process.ts';

function averaging(mode: AveragingProtocol, self = 'n1', value = 8) {
  const process = new GossipAveraging({
    mode,
    self: nodeId(self),
    value,
    peers: [nodeId('n1'), nodeId('n2')],
    random: Random.fromSeed(1),
    cycleMs: 100,
    cycles: 3,
  });
  return { process, node: new Stepper(process as Process<AveragingMessage>) };
}

describe('GossipAveraging', () => {
  it('sends half of its mass and weight in push-sum', () => {
    const { node, process } = averaging('push-sum');
    node.start();
    const effects = node.fire('cycle');
    expect(sendsIn(effects)).to.deep.equal([['n2', { kind: 'mass', mass: 4, weight: 0.5 }]]);
    expect(process.value).to.equal(8);
    node.hear('n2', { kind: 'mass', mass: 1, weight: 0.5 });
    expect(process.value).to.equal(5);
    expect(process.view()).to.include({ mass: 5, weight: 1, sentMass: 4, receivedMass: 1 });
  });

  it('moves both nodes to their mean in push-pull', () => {
    const [a, b] = [averaging('push-pull', 'n1', 8), averaging('push-pull', 'n2', 2)];
    a.node.start();
    const [[, offer] = []] = sendsIn(a.node.fire('cycle'));
    expect(offer).to.deep.equal({ kind: 'offer', value: 8 });
    const [[to, answer] = []] = sendsIn(b.node.hear('n1', offer!));
    expect(to).to.equal('n1');
    expect(b.process.value).to.equal(5);
    a.node.hear('n2', answer!);
    expect(a.process.value).to.equal(5);
  });

  it('conserves the sum when two nodes start an exchange concurrently', () => {
    const [a, b] = [averaging('push-pull', 'n1', 8), averaging('push-pull', 'n2', 2)];
    const offers = [a, b].map(({ node }) => {
      node.start();
      return sendsIn(node.fire('cycle'))[0]![1];
    });
    const toA = sendsIn(b.node.hear('n1', offers[0]!))[0]![1];
    const toB = sendsIn(a.node.hear('n2', offers[1]!))[0]![1];
    a.node.hear('n2', toA);
    b.node.hear('n1', toB);
    expect(a.process.value + b.process.value).to.equal(10);
  });

  it('gossips for the configured number of cycles, then waits one more before finishing', () => {
    const { node } = averaging('push-pull');
    node.start();
    const turns = Array.from({ length: 5 }, (_, i) => {
      node.now = 100 * i + 50;
      return node.fire('cycle');
    });
    expect(turns.map((effects) => sendsIn(effects).length)).to.deep.equal([1, 1, 1, 0, 0]);
    expect(turns.map((effects) => emittedEventsIn(effects).map(({ kind }) => kind))).to.deep.equal([
      [],
      ['average'],
      ['average'],
      [],
      ['average', 'averaged'],
    ]);
  });

  it("doesn't underflow to 0 / 0 after thousands of push-sum cycles without incoming messages", () => {
    const process = new GossipAveraging({
      mode: 'push-sum',
      self: nodeId('n1'),
      value: 8,
      peers: [nodeId('n1'), nodeId('n2')],
      random: Random.fromSeed(1),
      cycleMs: 100,
      cycles: 5000,
    });
    const node = new Stepper(process as Process<AveragingMessage>);
    node.start();
    for (let cycle = 0; cycle < 3000; cycle++) node.fire('cycle');
    expect(process.value).to.equal(8);
  });

  it('sends nothing when it has no peers', () => {
    const alone = new GossipAveraging({
      mode: 'push-sum',
      self: nodeId('n1'),
      value: 3,
      peers: [nodeId('n1')],
      random: Random.fromSeed(1),
      cycleMs: 100,
      cycles: 1,
    });
    const node = new Stepper(alone as Process<AveragingMessage>);
    node.start();
    expect(sendsIn(node.fire('cycle'))).to.deep.equal([]);
    expect(alone.value).to.equal(3);
  });

  it('keeps separate state for each node when one instance simulates several', () => {
    const cursor = { count: 3, number: 1, self: nodeId('n2'), origin: 'n2' };
    let input = 0;
    const options = { peers: [], random: Random.fromSeed(1), cycleMs: 1, cycles: 1 };
    const all = new GossipAveraging({
      mode: 'push-pull',
      ...cursor,
      cursor,
      value: () => ++input,
      ...options,
    });
    all.step(
      { kind: 'message', from: nodeId('n1'), body: { kind: 'mass', mass: 0.5, weight: 0 } },
      millis(0),
    );
    expect([0, 1, 2].map((number) => Object.assign(cursor, { number }) && all.value)).to.deep.equal(
      [1, 2.5, 3],
    );
  });
});

describe('parseAveragingMessage', () => {
  it('accepts well-formed messages and rejects malformed ones', () => {
    for (const message of [
      { kind: 'offer', value: -1.5 },
      { kind: 'mass', mass: -3, weight: 0 },
    ]) {
      expect(parseAveragingMessage(message)).to.deep.equal(message);
    }
    for (const message of [
      undefined,
      'offer',
      {},
      { kind: 'offer' },
      { kind: 'offer', value: Number.NaN },
      { kind: 'offer', value: '1' },
      { kind: 'mass', mass: 1 },
      { kind: 'mass', mass: Infinity, weight: 0 },
      { kind: 'mass', mass: 1, weight: -0.5 },
      { kind: 'mass', mass: 1, weight: 1e300 },
      { kind: 'share', mass: 1, weight: 1 },
    ]) {
      expect(parseAveragingMessage(message)).to.equal(undefined);
    }
  });
});
