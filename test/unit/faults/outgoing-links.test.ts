import { expect } from 'chai';
import { describe, it } from 'mocha';
import { millis } from '../../../pkg/core/ids.ts';
import { Random } from '../../../pkg/core/random.ts';
import { DELIVER_IMMEDIATELY, linkRules } from '../../../pkg/faults/link-rules.ts';
import { networkLinks, RuleLists } from '../../../pkg/faults/outgoing-links.ts';
import { ids } from '../../support/fakes.ts';

describe('networkLinks', () => {
  it('produces the same delays, drops, and duplicates as separate per-link rules', () => {
    // There are enough links for the streams to move, and then to get a row each.
    const all = ids(...Array.from({ length: 400 }, (_, i) => `n${i + 1}`));
    const random = Random.fromSeed(1);
    const faults = {
      delay: { kind: 'exponential', mean: 5 },
      loss: 0.2,
      duplicate: 0.2,
      reorder: 0.2,
    } as const;
    const hits = new Set<string>();
    const shared = networkLinks(
      faults,
      random,
      { from: all[0]!, ids: all },
      { hit: (fault) => hits.add(fault) },
    )!;
    const own = new RuleLists((to) => linkRules(faults, random, { from: all[0]!, to }));
    const receivers = Array.from({ length: 1000 }, () => all[1 + random.integer(399)]!);
    const [actual, expected] = [shared, own].map((links) =>
      receivers.map((to) => links.apply(to, DELIVER_IMMEDIATELY, millis(0), null)),
    );
    expect(actual).to.deep.equal(expected);
    expect([...hits]).to.have.members(['loss', 'duplicate', 'reorder']);
  });
});
