/** Model checks 14 classic protocols written in ordinary JavaScript, each with and without a planted bug. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, type Explored, type ExploreOptions } from '../../../pkg/lab/index.ts';
import { longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';

/** Each protocol's values for `protocol.settings.bug`, with the check that catches each bug. */
const BUGS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  abp: { 'any ack': 'termination' },
  backup: { 'local read': 'linearizable' },
  caspaxos: { 'accepts old ballots': 'linearizable' },
  chain: { 'no resend': 'termination', 'read at head': 'linearizable' },
  dolev: { 'late values count': 'close' },
  huang: { 'workers keep all': 'no weight is made' },
  lamport: { 'no tie-break': 'mutex' },
  orset: { 'remove by element': 'add wins' },
  ricart: { 'ticket not raised': 'mutex' },
  rpc: { 'only the last': 'at most once' },
  scholten: { 'leaves early': 'over means nothing is owed' },
  snapshot: { 'closed channels too': 'conserved' },
  suzuki: { 'old requests count': 'no-errors' },
  'three-phase': { 'backup decides alone': 'atomic' },
};

/** The protocols that need FIFO links, with the check that fails without them. */
const NEED_ORDER = { abp: 'prefix', lamport: 'mutex', snapshot: 'conserved' };

function exploreClassic(name: string, options: ExploreOptions = {}): Explored {
  return explore(join(REPO_ROOT, 'test/fixtures/explore/classics', `${name}.yaml`), {
    seed: 1,
    ...options,
  });
}

function expectViolation({ verdict, violation }: Explored, check: string): void {
  expect(verdict).to.equal('fail');
  expectMentions(violation?.text ?? '', check);
}

describe('model checking classic protocols', () => {
  for (const [name, bugs] of Object.entries(BUGS)) {
    if (name !== 'rpc') {
      longIf(['lamport', 'dolev', 'ricart'].includes(name))(
        `passes the correct "${name}" protocol`,
        () => {
          expect(exploreClassic(name)).to.deep.include({ verdict: 'pass', leftOut: [] });
        },
      );
    }

    for (const [bug, check] of Object.entries(bugs)) {
      longIf(name === 'dolev')(`finds the "${bug}" bug in the "${name}" protocol`, () => {
        expectViolation(exploreClassic(name, { set: { 'protocol.settings.bug': bug } }), check);
      });
    }
  }

  for (const [name, check] of Object.entries(NEED_ORDER)) {
    longIf(name === 'lamport')(
      `finds a violation in the "${name}" protocol when messages can be reordered`,
      () => {
        expectViolation(exploreClassic(name, { set: { 'network.ordered': false } }), check);
      },
    );
  }

  it('stops at the state limit for the "rpc" protocol, and names its unbounded counter', () => {
    const found = exploreClassic('rpc', { states: 5000 });
    expect(found).to.deep.include({ verdict: 'unknown', stoppedBy: 'states' });
    expect(found.growth).to.include({ node: 'n1', field: 'state.attempts' });
  });

  it('passes the "rpc" protocol, which uses timer jitter, once its counter is bounded', () => {
    const found = exploreClassic('rpc', { set: { 'protocol.settings.attemptsMax': 4 } });
    expect(found).to.deep.include({ verdict: 'pass', leftOut: [] });
    expect(found.growth).to.equal(undefined);
  });
});
