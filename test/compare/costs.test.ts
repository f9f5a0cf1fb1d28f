import { expect } from 'chai';
import { describe, it } from 'mocha';
import { costIncreases } from './costs.ts';

describe('costIncreases', () => {
  it('reports only what takes over 1.5 times as much, and more than noise', () => {
    expect(
      costIncreases({ seconds: 10, megabytes: 100 }, { seconds: 15, megabytes: 151 }),
    ).to.deep.equal(['megabytes: 100.0 -> 151.0']);
    expect(
      costIncreases({ seconds: 0.2, megabytes: 100 }, { seconds: 0.6, megabytes: 50 }),
    ).to.deep.equal([]);
  });
});
