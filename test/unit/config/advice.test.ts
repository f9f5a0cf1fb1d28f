/** When a user guesses a plausible setting name, the error should point straight to the right setting. */
import { expect } from 'chai';
import { setOptionsFor, settingsAbout } from '../../../pkg/config/advice.ts';
import { configOf } from '../../../pkg/config/load.ts';
import { BASE_EXPERIMENTS } from '../../support/experiments/base-experiments.ts';

describe('advice for an unknown setting', () => {
  for (const [base, set, advice] of [
    ['agreement async-crash', 'faults.byzantine={count: 2}', 'liars: {nodes: [n3]}'],
    ['agreement async-crash', 'faults.liars.count=1', 'Did you mean nodes?'],
    ['agreement async-crash', 'faults.partition={atMs: 5}', '{fault: partition,'],
    ['agreement async-crash', 'faults.crash.nodes=1', '{fault: crash,'],
    ['agreement async-crash', 'faults.loss=0.1', 'Did you mean network.loss?'],
    ['agreement async-crash', 'faults.loss={fromMs: 1}', '{fault: loss,'],
    [
      'agreement async-crash',
      'faults.schedule=[{fault: pause, nodes: 1, fromMs: 1}]',
      'Did you mean atMs?',
    ],
    ['agreement async-crash', 'sweep.repeats=5', 'Did you mean repeat?'],
    ['gossip push', 'gossip.protocol=push', 'Did you mean mode?'],
    ['gossip push', 'gossip.protocol=swim', 'membership: {}'],
    ['gossip push', 'gossip.mode=push-sum', 'averaging.protocol'],
    ['gossip push', 'faults.byzantine=1', 'applies only to agreement'],
    ['protocol', 'forMs=100', 'protocol.forMs'],
  ] as const) {
    it(`includes "${advice}" for --set ${set}`, () => {
      expect(() =>
        configOf(BASE_EXPERIMENTS[base], { folder: '.', overrides: { sets: [set] } }),
      ).to.throw(advice);
    });
  }

  it('names the relevant setting for the help topic "swim" and the unknown option --nodes', () => {
    expect(settingsAbout('swim')).to.deep.equal(['membership']);
    expect(setOptionsFor('nodes')).to.deep.equal(['--set nodes.count=VALUE']);
  });
});
