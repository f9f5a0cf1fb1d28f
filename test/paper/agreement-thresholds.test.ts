/**
 * Builds the attack that each threshold of the broadcast-based models prevents. A search rarely finds these attacks,
 * because they need one exact order of messages. Each test fails if its threshold is lowered by one.
 *
 * There are four nodes, and n4 is Byzantine.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  type AgreementMessage,
  agreementProcess,
} from '../../pkg/algorithms/agreement/protocol.ts';
import type { Model } from '../../pkg/algorithms/agreement/plan.ts';
import {
  type BroadcastProgress,
  type BroadcastStep,
  ReliableBroadcast,
} from '../../pkg/algorithms/agreement/rounds/reliable-broadcast.ts';
import { nodeId } from '../../pkg/core/ids.ts';
import type { Effect, Fact } from '../../pkg/core/process.ts';
import { planOf } from '../support/agreement/plans.ts';
import { emittedEventsIn, sendsIn, Stepper } from '../support/step.ts';

const HONEST = ['n1', 'n2', 'n3'];

describe('the thresholds of reliable broadcast', () => {
  type Forged = readonly [to: string, kind: BroadcastStep<string>['kind'], value: string];

  /** Delivers n4's messages, and then everything that the honest nodes send. Returns what each of them delivered. */
  function deliveredAfter(origin: string, forged: readonly Forged[]) {
    const nodes = new Map(
      HONEST.map((id) => [
        id,
        new ReliableBroadcast({ self: nodeId(id), n: 4, t: 1, key: String }),
      ]),
    );
    const queue = forged.map(([to, kind, value]) => ({
      from: 'n4',
      to,
      step: { kind, origin: nodeId(origin), round: 0, value },
    }));
    const values = new Map<string, string>();
    const apply = (from: string, { send, delivered }: BroadcastProgress<string>) => {
      if (delivered) values.set(from, delivered.value);
      for (const step of send)
        for (const to of HONEST) if (to !== from) queue.push({ from, to, step });
    };
    if (origin !== 'n4') apply(origin, nodes.get(origin)!.start(0, 'real'));
    for (const { from, to, step } of queue) apply(to, nodes.get(to)!.receive(nodeId(from), step));
    return HONEST.map((id) => values.get(id));
  }

  it('require more than (n + t) / 2 echoes, so that no two nodes are ready for different values', () => {
    const delivered = deliveredAfter('n4', [
      ['n1', 'init', 'a'],
      ['n1', 'echo', 'a'],
      ['n1', 'ready', 'a'],
      ['n3', 'init', 'a'],
      ['n3', 'echo', 'a'],
      ['n2', 'init', 'b'],
      ['n2', 'echo', 'b'],
    ]);
    expect(delivered).to.deep.equal(['a', 'a', 'a']);
  });

  it("require t + 1 ready messages to join in, so that n4 can't forge an honest node's value", () => {
    const forged = HONEST.map((to): Forged => [to, 'ready', 'forged']);
    expect(deliveredAfter('n1', forged)).to.deep.equal(['real', 'real', 'real']);
  });

  it('require 2t + 1 ready messages to deliver, so that no node delivers alone', () => {
    const delivered = deliveredAfter('n4', [
      ['n1', 'init', 'a'],
      ['n2', 'init', 'a'],
      ['n1', 'echo', 'a'],
      ['n1', 'ready', 'a'],
    ]);
    expect(delivered).to.deep.equal([undefined, undefined, undefined]);
  });
});

interface Message {
  readonly from: string;
  readonly to: string;
  readonly body: AgreementMessage;
}

/** Runs the first round of a model. Its messages wait until the test delivers them. */
function firstRound(model: Model, ids: readonly string[]) {
  const plan = planOf({
    model,
    rule: model === 'async-witness' ? 'midpoint' : 'mean',
    inputs: [1, 2, 3, 4],
  });
  const nodes = new Map(ids.map((id) => [id, new Stepper(agreementProcess(nodeId(id), plan))]));
  const events = new Map(ids.map((id) => [id, [] as Fact[]]));
  const waiting: Message[] = [];
  const apply = (from: string, effects: readonly Effect<AgreementMessage>[]) => {
    events.get(from)!.push(...emittedEventsIn(effects));
    for (const [to, body] of sendsIn(effects))
      if (body.round === 0 && nodes.has(to)) waiting.push({ from, to, body });
  };
  const send = ({ from, to, body }: Message) => apply(to, nodes.get(to)!.hear(from, body));
  for (const [id, node] of nodes) apply(id, node.start());
  return {
    forge: (to: string, body: AgreementMessage) => send({ from: 'n4', to, body }),
    deliver(isDue: (message: Message) => boolean = () => true) {
      for (let i = waiting.findIndex(isDue); i >= 0; i = waiting.findIndex(isDue))
        send(waiting.splice(i, 1)[0]!);
    },
    /** The values from which a node computed its next value, or undefined if it's still in the first round. */
    usedBy(id: string) {
      const next = events.get(id)!.find(({ kind, round }) => kind === 'round' && round === 1);
      return next && new Map(next['heard'] as [string, number][]);
    },
    hasCaught: (id: string) => events.get(id)!.some(({ kind }) => kind === 'caught'),
  };
}

const report = (...ids: string[]): AgreementMessage => ({
  kind: 'report',
  round: 0,
  ids: ids.map(nodeId),
});

describe('the thresholds of the witness algorithm', () => {
  it('require n - t witnesses, so that any two nodes have n - t values in common', () => {
    const round = firstRound('async-witness', [...HONEST, 'n4']);
    // Neither n1 nor n2 delivers the other's value yet, and n4 claims to have just the values that each of them has.
    round.deliver(
      ({ to, body }) =>
        body.kind !== 'report' &&
        !(body.kind === 'ready' && [to, body.origin].toSorted().join() === 'n1,n2'),
    );
    round.forge('n1', report('n1', 'n3', 'n4'));
    round.forge('n2', report('n2', 'n3', 'n4'));
    round.deliver();
    const common = [...round.usedBy('n1')!.keys()].filter((id) => round.usedBy('n2')!.has(id));
    expect(common).to.have.length.of.at.least(3);
  });

  it('require n - t values before a node reports, or the others would reject its report and wait forever', () => {
    const round = firstRound('async-witness', HONEST);
    round.deliver();
    expect(HONEST.map((id) => round.usedBy(id)?.size)).to.deep.equal([3, 3, 3]);
  });

  // This threshold only rejects malformed reports. n4 gains nothing from a short report, because it can forge a long one.
  it("don't accept a witness that reports fewer than n - t values", () => {
    const round = firstRound('async-witness', HONEST);
    round.deliver(({ from, body }) => body.kind !== 'report' || from === 'n2');
    round.forge('n1', report('n1', 'n2'));
    expect(round.usedBy('n1')).to.equal(undefined);
    round.forge('n1', report('n1', 'n2', 'n3'));
    expect(round.usedBy('n1')?.size).to.equal(3);
  });
});

const quotes = (claim?: number) => (claim === undefined ? [] : [[nodeId('n4'), claim] as const]);

describe('the thresholds of gradecast', () => {
  /** What n4 tells a node about its own value in each phase. */
  type Story = readonly [cast: number, heard?: number | undefined, vote?: number];

  /** Returns the value that each honest node accepted from n4, and whether the node found out that n4 is faulty. */
  function gradesAfter(stories: readonly Story[]) {
    const round = firstRound('sync-gradecast', HONEST);
    for (const [i, [value, heard, vote]] of stories.entries()) {
      round.forge(HONEST[i]!, { kind: 'cast', round: 0, value });
      round.forge(HONEST[i]!, { kind: 'heard', round: 0, quotes: quotes(heard) });
      round.forge(HONEST[i]!, { kind: 'vote', round: 0, quotes: quotes(vote) });
    }
    round.deliver();
    return {
      accepted: HONEST.map((id) => round.usedBy(id)!.get('n4')),
      caught: HONEST.map(round.hasCaught),
    };
  }

  it('require n - t nodes behind a vote, so that no two nodes accept different values', () => {
    const { accepted } = gradesAfter([[10, 10, 10], [20, 20, 20], [30]]);
    expect(accepted).to.deep.equal([undefined, undefined, undefined]);
  });

  it("require t + 1 votes for grade 1, so that n4 can't vouch for itself", () => {
    const { accepted } = gradesAfter([[10, undefined, 10], [20, undefined, 20], [30]]);
    expect(accepted).to.deep.equal([undefined, undefined, undefined]);
  });

  it('require n - t votes for grade 2, so that every node catches a sender that divides them', () => {
    const { accepted, caught } = gradesAfter([[10, 10, 10], [10], [30]]);
    expect(accepted).to.deep.equal([10, undefined, undefined]);
    expect(caught).to.deep.equal([true, true, true]);
  });
});
