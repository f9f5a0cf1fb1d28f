import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { BASE_EXPERIMENTS } from '../../support/experiments/base-experiments.ts';
import { figureOf, simulatePage } from '../../support/pages/run-pages.ts';

const sendersOf = async (faults: object) => {
  const config = configOf(
    {
      ...BASE_EXPERIMENTS['clocks'],
      clocks: { offsetsMs: [0, 1, 2, 3], f: 1, rounds: 3, periodMs: 1000 },
      faults,
    },
    { folder: '.' },
  );
  const { from } = figureOf((await simulatePage(config, 1)).page, 'messages').messages;
  return from.filter((node) => node === 0).length;
};

describe('the diagram of a clocks run without recorded messages', () => {
  it('shows no message from a node in the rounds after it crashed', async () => {
    expect(await sendersOf({})).to.equal(3 * 3);
    expect(await sendersOf({ schedule: [{ fault: 'crash', nodes: ['n1'], atMs: 1500 }] })).to.equal(
      3,
    );
  });
});
