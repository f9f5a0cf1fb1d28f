import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { temporaryFolders } from '../../support/temporary.ts';
import { delayBounds, usedDelays } from '../../../pkg/experiment/delays.ts';

describe('a table of delays', () => {
  const folder = temporaryFolders();
  function clocksWith(text: string, keys = {}, count = 2) {
    const file = join(folder(), 'delays.csv');
    writeFileSync(file, text);
    const network = { delayMs: { regions: { file, ...keys } } };
    return run(
      {
        experiment: 'clocks',
        nodes: { count },
        clocks: { f: 0, rounds: 3, offsetsMs: [0, 5, 9].slice(0, count) },
        network,
      },
      { engine: 'sim', seed: 1 },
    );
  }

  for (const text of ['RTT,a,b\na,0,70\nb,70,0\n', 'from,to,ping\na,b,70\n'])
    it(`is halved only with roundTrip, and says so (${text.split('\n')[0]})`, async () => {
      for (const [keys, ms, note] of [
        [{ roundTrip: false }, 70, 'one-way'],
        [{ roundTrip: true }, 35, 'halved'],
      ] as const) {
        const { config } = await clocksWith(text, keys);
        expect(config).to.have.nested.property('network.delayMs.regions.a[1]', ms);
        expect(String(config.fromFiles?.notes)).to.include(note);
      }
    });

  const roundsWith = async (ms: number, count: number) =>
    (await clocksWith(`,a,b\na,${ms},40\nb,44,${ms}\n`, {}, count)).rounds;

  it('ignores its diagonal, unless a region has two nodes', async () => {
    expect(await roundsWith(0, 2)).to.deep.equal(await roundsWith(42, 2));
    expect(await roundsWith(0, 3)).not.to.deep.equal(await roundsWith(42, 3));
  });

  it('counts the delay within a region toward its bounds only if two nodes share that region', async () => {
    for (const [count, min] of [
      [2, 40],
      [3, 5],
    ]) {
      const { config } = await clocksWith(',a,b\na,5,40\nb,44,2\n', {}, count);
      expect(delayBounds(usedDelays(config))).to.include({ min });
    }
  });
});
