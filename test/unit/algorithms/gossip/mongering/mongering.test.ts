import { expect } from 'chai';
import { describe, it } from 'mocha';
import { nodeId } from '../../../../../pkg/core/ids.ts';
import { Random } from '../../../../../pkg/core/random.ts';
import {
  RumorMongering,
  parseMongeringMessage,
  type MongeringMessage,
} from '../../../../../pkg/algorithms/gossip/mongering/mongering.ts';
import type { MongeringOptions } from '../../../../../pkg/algorithms/gossip/mongering/settings.ts';
import { payloadBytes } from '../../../../../pkg/algorithms/gossip/rumor.ts';
import { Stepper, emittedEventsIn, sendsIn, timersIn } from '../../../../support/step.ts';

const IDS = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'].map(nodeId);
const ROUND_MS = 100;

function mongering(settings: Partial<MongeringOptions> = {}): Stepper<MongeringMessage> {
  return new Stepper(
    new RumorMongering({
      self: IDS[0]!,
      origin: 'n1',
      peers: IDS,
      random: Random.fromSeed(1),
      fanOut: { kind: 'fixed', peers: 1 },
      mode: 'push',
      roundMs: ROUND_MS,
      roundsMax: 5,
      stop: { kind: 'never' },
      ...settings,
    }),
  );
}

const rumor = (id: string, hops = 1): MongeringMessage => ({
  kind: 'rumor',
  id,
  hops,
  payload: 'news',
});

const kinds = (sends: readonly (readonly [string, MongeringMessage])[]): string[] =>
  sends.map(([, { kind }]) => kind);

describe('RumorMongering in push mode', () => {
  it('forwards a rumor for roundsMax rounds, starting in the round after it arrives', () => {
    const node = mongering({ roundsMax: 3 });
    expect(node.start()).to.deep.equal([]);
    node.now = 130;
    const heard = node.hear('n2', rumor('n2:1', 2));
    expect(emittedEventsIn(heard)).to.deep.equal([
      { kind: 'deliver', id: 'n2:1', from: 'n2', hops: 2 },
    ]);
    expect(sendsIn(heard)).to.deep.equal([]);
    expect(timersIn(heard)).to.deep.equal([70]);
    const told: string[][] = [];
    for (let running = true; running && told.length < 10; node.now += ROUND_MS) {
      if (told.length === 0) node.now = 200;
      const effects = node.fire('round');
      told.push(sendsIn(effects).map(([, body]) => `${body.kind} ${'hops' in body && body.hops}`));
      running = timersIn(effects).length > 0;
    }
    expect(told).to.deep.equal([['rumor 3'], ['rumor 3'], ['rumor 3'], []]);
  });

  it('forwards a rumor that arrives mid-round in the next round, without setting another timer', () => {
    const node = mongering();
    node.hear('n2', rumor('n2:1'));
    node.now = 100;
    node.fire('round');
    node.now = 150;
    expect(timersIn(node.hear('n3', rumor('n3:1'))).length, 'the timer runs already').to.equal(0);
    node.now = 200;
    const ids = sendsIn(node.fire('round')).map(([, body]) => 'id' in body && body.id);
    expect(ids).to.deep.equal(['n2:1', 'n3:1']);
  });

  it('runs the scheduled round when its timer fires early', () => {
    const node = mongering();
    node.hear('n2', rumor('n2:1'));
    node.now = 99.2;
    const effects = node.fire('round');
    expect(kinds(sendsIn(effects))).to.deep.equal(['rumor']);
    expect(timersIn(effects)[0]).closeTo(100.8, 1e-9);
  });

  it('runs the scheduled round when its timer fires late, excluding rumors received in the meantime', () => {
    const node = mongering();
    node.hear('n2', rumor('n2:1'));
    node.now = 100;
    // This rumor arrives after the timer is due but before it fires. The round has already started, so the rumor must
    // wait for the next one.
    node.hear('n3', rumor('n3:1'));
    node.now = 103;
    const effects = node.fire('round');
    const told = sendsIn(effects).map(([, body]) => 'id' in body && body.id);
    expect(told, 'what was known at its start').to.deep.equal(['n2:1']);
    expect(timersIn(effects), 'no round is left out').to.deep.equal([97]);
  });

  it('sets no timer before it knows a rumor', () => {
    expect(timersIn(mongering().start())).to.deep.equal([]);
  });
});

describe('RumorMongering in pull mode', () => {
  it('polls for roundsMax rounds, then stops until a new rumor arrives', () => {
    const node = mongering({ mode: 'pull', roundsMax: 3 });
    expect(timersIn(node.start())).to.deep.equal([100]);
    const asked: string[][] = [];
    for (let running = true; running && asked.length < 10;) {
      node.now += ROUND_MS;
      const effects = node.fire('round');
      asked.push(kinds(sendsIn(effects)));
      running = timersIn(effects).length > 0;
    }
    expect(asked).to.deep.equal([['ask'], ['ask'], ['ask']]);
    expect(timersIn(node.hear('n2', rumor('n2:1'))), 'asks on after news').to.deep.equal([100]);
  });

  it('responds only with rumors that it knew at the start of the round', () => {
    const node = mongering({ mode: 'pull' });
    node.hear('n2', rumor('n2:1'));
    node.now = 30;
    expect(node.hear('n3', { kind: 'ask' })).to.deep.equal([]);
    node.now = 110;
    node.hear('n2', rumor('n2:2'));
    expect(sendsIn(node.hear('n3', { kind: 'ask' }))).to.deep.equal([['n3', rumor('n2:1', 2)]]);
  });

  it('stops sharing a rumor after roundsMax rounds', () => {
    const node = mongering({ mode: 'pull', roundsMax: 3 });
    node.hear('n2', rumor('n2:1'));
    node.now = 399;
    expect(sendsIn(node.hear('n3', { kind: 'ask' })).length).to.equal(1);
    node.now = 400;
    expect(sendsIn(node.hear('n3', { kind: 'ask' })).length).to.equal(0);
  });

  it('stops sharing a rumor after k consecutive rounds in which every requester already knew it', () => {
    const node = mongering({
      mode: 'pull',
      roundsMax: 100,
      stop: { kind: 'counter', k: 2, feedback: true },
    });
    node.hear('n2', rumor('n2:1'));
    const round = (answers: readonly boolean[]): number => {
      node.now += ROUND_MS;
      let told = 0;
      for (const [index, fresh] of answers.entries()) {
        const from = IDS[index + 1]!;
        told += sendsIn(node.hear(from, { kind: 'ask' })).length;
        node.hear(from, { kind: 'heard', id: 'n2:1', fresh });
      }
      return told;
    };
    expect(round([false, false, false])).to.equal(3);
    expect(round([false, true])).to.equal(2);
    expect(round([false])).to.equal(1);
    expect(round([])).to.equal(0);
    expect(round([false])).to.equal(1);
    expect(round([false]), 'two strikes in a row').to.equal(0);
  });
});

describe('RumorMongering in push-pull mode', () => {
  it('pushes to and pulls from the same peer', () => {
    const node = mongering({ mode: 'push-pull' });
    node.start();
    node.hear('n2', rumor('n2:1'));
    node.now = 100;
    const sends = sendsIn(node.fire('round'));
    expect(kinds(sends)).to.deep.equal(['rumor', 'ask']);
    expect(new Set(sends.map(([to]) => to)).size).to.equal(1);
  });
});

/** Counts the rounds in which a node pushes a rumor. `answers` says whether the rumor was new to each recipient. */
function tellings(settings: Partial<MongeringOptions>, answers: readonly boolean[]): number {
  const node = mongering({ roundsMax: 1000, ...settings });
  node.hear('n2', rumor('n2:1'));
  for (const [told, fresh] of answers.entries()) {
    node.now += ROUND_MS;
    const [sent] = sendsIn(node.fire('round'));
    if (sent === undefined) return told;
    node.hear(sent[0], { kind: 'heard', id: 'n2:1', fresh });
  }
  return answers.length;
}

/** Counts the responses that a node sends when it receives a rumor. */
const answers = (settings: Partial<MongeringOptions>): number =>
  sendsIn(mongering(settings).hear('n2', rumor('n2:1'))).length;

describe('RumorMongering with a stopping rule', () => {
  const [yes, no] = [true, false];

  it('stops after pushing to k peers that already knew the rumor ("counter" rule with feedback)', () => {
    const stop = { kind: 'counter', k: 2, feedback: true } as const;
    expect(tellings({ stop }, [yes, yes, no, yes, no, yes, yes])).to.equal(5);
    expect(tellings({ stop }, [no, no, no])).to.equal(2);
  });

  it('stops after k pushes ("counter" rule without feedback)', () => {
    const stop = { kind: 'counter', k: 3, feedback: false } as const;
    expect(tellings({ stop }, [yes, yes, yes, yes])).to.equal(3);
  });

  it('stops after pushing to one peer that already knew the rumor ("coin" rule with k = 1)', () => {
    const stop = { kind: 'coin', k: 1, feedback: true } as const;
    expect(tellings({ stop }, [yes, yes, no, yes])).to.equal(3);
  });

  it('keeps pushing for roundsMax rounds if no feedback arrives', () => {
    const node = mongering({ roundsMax: 4, stop: { kind: 'counter', k: 1, feedback: true } });
    node.hear('n2', rumor('n2:1'));
    let told = 0;
    for (let round = 0; round < 10; round++) {
      node.now += ROUND_MS;
      told += sendsIn(node.fire('round')).length;
    }
    expect(told).to.equal(4);
  });

  it("ignores duplicate feedback and feedback from peers that it didn't push to", () => {
    const node = mongering({
      roundsMax: 1000,
      peers: IDS.slice(0, 2),
      stop: { kind: 'counter', k: 2, feedback: true },
    });
    node.hear('n3', rumor('n2:1'));
    node.now = 100;
    expect(sendsIn(node.fire('round')).length).to.equal(1);
    for (const liar of ['n2', 'n2', 'n4', 'n5']) {
      node.hear(liar, { kind: 'heard', id: 'n2:1', fresh: false });
    }
    node.now = 200;
    expect(sendsIn(node.fire('round')).length, 'one strike so far').to.equal(1);
  });

  it('responds to a rumor only when feedback is enabled', () => {
    expect(answers({ stop: { kind: 'counter', k: 1, feedback: true } })).to.equal(1);
    expect(answers({ stop: { kind: 'counter', k: 1, feedback: false } })).to.equal(0);
    expect(answers({ stop: { kind: 'never' } })).to.equal(0);
  });

  it('pushes its own rumor and reports each acknowledgment once', () => {
    const node = mongering({ stop: { kind: 'counter', k: 9, feedback: true } });
    const effects = node.command('publish', { payload: 'x' });
    expect(emittedEventsIn(effects)).to.deep.equal([
      { kind: 'publish', id: 'n1:1', bytes: payloadBytes('x'), told: [] },
    ]);
    node.now = 100;
    const [sent] = sendsIn(node.fire('round'));
    const answer = { kind: 'heard', id: 'n1:1', fresh: true } as const;
    expect(emittedEventsIn(node.hear(sent![0], answer))).to.deep.equal([
      { kind: 'acked', id: 'n1:1', from: sent![0], fresh: true },
    ]);
    expect(node.hear(sent![0], answer)).to.deep.equal([]);
  });
});

describe('parseMongeringMessage', () => {
  it('accepts well-formed messages and rejects malformed ones', () => {
    for (const message of [rumor('n1:1'), { kind: 'heard', id: 'n1:1', fresh: true }]) {
      expect(parseMongeringMessage(message)).to.deep.equal(message);
    }
    expect(parseMongeringMessage({ kind: 'ask', more: 1 })).to.deep.equal({ kind: 'ask' });
    for (const message of [undefined, 0, [], {}, { kind: 'tell' }, { kind: 'rumor', id: 'x' }]) {
      expect(parseMongeringMessage(message)).to.equal(undefined);
    }
  });
});
