/** Protocols with a known model checking verdict. Each protocol's file explains the expected result. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { loadConfig } from '../../../pkg/config/load.ts';
import { explore, type Explored, type ExploreOptions } from '../../../pkg/lab/index.ts';
import { long, longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const EXAMPLES = ['paxos', 'two-phase', 'abd', 'approximate'];

function explored(
  name: string,
  sets: readonly string[] = [],
  options: ExploreOptions = {},
): Explored {
  const folder = EXAMPLES.includes(name) ? 'examples/model-checking' : 'test/fixtures/explore';
  const file = join(REPO_ROOT, folder, `${name}.yaml`);
  return explore(loadConfig({ file, overrides: { sets } }), { seed: 1, ...options });
}

const bug = (name: string): string => `protocol.settings.bug=${name}`;
const RESTART = 'faults.schedule=[{fault: restart, nodes: [n2], atMs: 50, forMs: 10}]';

describe('the model checker', () => {
  for (const name of [
    'token',
    'in-order',
    'transfer',
    'two-phase',
    'safra',
    'ring',
    'peterson',
    'ben-or',
    'srikanth-toueg',
    'bracha-toueg',
    'own-commit',
    'floodset',
  ]) {
    longIf(['ben-or', 'bracha-toueg'].includes(name))(`passes the "${name}" protocol`, () => {
      expect(explored(name)).to.deep.include({ verdict: 'pass', leftOut: [] });
    });
  }

  it('passes a node that saves its vote, with twins and a restart', () => {
    expect(explored('amnesia', ['protocol.settings.saves=true', RESTART]).verdict).to.equal('pass');
  });

  it('is inconclusive if only one copy of a twin has a value to propose', () => {
    for (const inputs of ['[10, null, null]', '[10, 0, 0]', '[n1, null, null]'])
      expect(explored('trusting', [`nodes.inputs=${inputs}`]).verdict, inputs).to.equal('unknown');
    expect(explored('trusting', ['nodes.inputs=[1, 2, 3]']).verdict).to.equal('fail');
  });

  it('is inconclusive if both copies of a twin have the same input', () => {
    expect(explored('srikanth-toueg', ['nodes.inputs=[0, 0, 0, 0]']).verdict).to.equal('unknown');
  });

  for (const [name, check, ...sets] of [
    ['amnesia', 'agreement', RESTART],
    ['own-commit', 'applied once', bug('true')],
    ['own-commit', 'applied once', bug('behind a timer')],
    ['floodset', 'agreement', bug('true')],
    ['srikanth-toueg', 'unforgeable', bug('true')],
    ['approximate', 'epsilon-agreement', bug('small quorum')],
    ['own-copy', 'linearizable'],
    ['no-lock', 'one at a time'],
    ['mute', 'termination'],
    ['polling', 'all have heard'],
    ['polling', 'termination', 'protocol.settleMs=null'],
    ['failover', 'all decide alike, the dead too'],
    ['watched', 'no debts'],
    ['hidden', 'covered'],
    ['coin', 'same'],
    ['believe', 'no-errors'],
    ['told-again', 'counted once'],
    ['early-answer', 'termination'],
    ['in-order', 'the last one wins', 'network.ordered=false'],
    ['transfer', 'n2 has 20', 'network.loss=0.2'],
    ['transfer', 'n2 has 20', 'network.duplicate=0.2'],
    ['transfer', 'n2 has 20', RESTART],
    ['two-phase', 'atomic', bug('impatient')],
    ['paxos', 'one value', bug('own value')],
    ['paxos', 'one value', bug('nothing saved'), RESTART],
    ['abd', 'linearizable', bug('no write-back')],
    ['safra', 'detected only when over', bug('no colour')],
    ['safra', 'detected only when over', bug('no counters')],
    ['ring', 'one leader', bug('relay')],
    ['bracha', 'one value', bug('few echoes')],
    ['ben-or', 'agreement', bug('always toss')],
  ] as const) {
    longIf(['ben-or', 'approximate'].includes(name) || sets.join().includes('nothing saved'))(
      `finds and replays a violation in ${[name, ...sets].join(', ')}`,
      () => {
        const { violation, states } = explored(name, sets);
        expect(violation?.text).to.match(new RegExp(`^${check}: `));
        const again = explored(name, sets, { replay: violation?.path });
        expect(violation).to.deep.include(again.violation);
        expect(again.states).to.be.at.most(states);
      },
    );
  }

  for (const [name, ...facts] of [
    ['typo', 'same', 'typo.mjs'],
    ['unseen', 'a leader'],
    ['lease', 'reads the clock'],
  ] as const) {
    it(`is inconclusive for the "${name}" protocol, and explains why`, () => {
      const { verdict, leftOut } = explored(name);
      expect(verdict).to.equal('unknown');
      expectMentions(leftOut.join(' '), ...facts);
    });
  }

  it("is inconclusive for a Byzantine strategy that twins can't model", () => {
    const { verdict, leftOut } = explored('believe', ['faults.liars.strategy=forge']);
    expect(verdict).to.equal('unknown');
    expectMentions(leftOut.join(' '), 'faults.liars');
  });

  it('is inconclusive if a protocol hangs only when more than f nodes crash', () => {
    const { verdict, leftOut } = explored('relay', [], { crashes: 1 });
    expect(verdict).to.equal('unknown');
    expectMentions(leftOut.join(' '), 'protocol.f=1');
    expect(explored('relay').verdict).to.equal('pass');
    expect(explored('relay', ['protocol.f=1']).violation?.text).to.match(/^termination: /);
  });

  it('ignores a response sent before the request arrives, but accepts a later response', () => {
    const found = explored('early-answer', ['protocol.settings.answersAgain=true']);
    expect(found).to.deep.include({ verdict: 'pass', leftOut: [] });
  });

  it('needs no more states for Paxos than Stateright does', () => {
    const { verdict, states, covered } = explored('paxos');
    expect(verdict).to.equal('pass');
    expect(states).to.be.within(1000, 16_668);
    expect(covered).to.deep.include({
      nodes: 5,
      crashes: 0,
      restarts: 0,
      checks: ['no-errors', 'one value'],
    });
  });

  it('reports the step at which a counterexample no longer applies to the fixed protocol', () => {
    const { violation } = explored('two-phase', [bug('impatient')]);
    const { verdict, leftOut } = explored('two-phase', [], { replay: violation?.path });
    expect(verdict).to.equal('unknown');
    expectMentions(leftOut.join(' '), 'patience');
  });

  for (const [name, ...sets] of [
    ['paxos', RESTART],
    ['paxos', 'network.loss=0.1'],
    ['abd'],
    ['bracha'],
  ] as const) {
    long(`passes ${[name, ...sets].join(', ')}`, () => {
      expect(explored(name, sets).verdict).to.equal('pass');
    });
  }

  long('finds a bug that only one of 67,340 message pairs triggers', () => {
    expect(explored('pairs').violation?.text).to.match(/^no-errors: /);
  });
});
