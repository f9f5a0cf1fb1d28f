/** A broadcast run records what each read added, and still measures what Jepsen's checker would. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { configOf } from '../../../pkg/config/load.ts';
import { checkSetFull } from '../../../pkg/maelstrom/workbench/checkers/set-full.ts';
import type { Op } from '../../../pkg/maelstrom/workbench/history.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';

function simulate(loadMs: number, seed: number, more: object = {}) {
  const broadcast = { variant: 'direct', rate: 100, loadMs };
  const fields = {
    experiment: 'broadcast',
    nodes: { count: 4 },
    network: { delayMs: 50 },
    broadcast,
    ...more,
  };
  return simulateResult(configOf(fields, { folder: '.' }), seed);
}

const sizeOf = async (loadMs: number) => JSON.stringify((await simulate(loadMs, 1)).records).length;

describe('the reads of a broadcast run', () => {
  it('take space in proportion to the load', async () => {
    expect((await sizeOf(16_000)) / (await sizeOf(4000))).to.be.below(4.5);
  });

  it('give the stable latencies of set-full, also after a restart', async () => {
    for (let seed = 1; seed <= 4; seed++) {
      const schedule = [{ fault: 'restart', nodes: seed % 2, atMs: 1000, forMs: 300 }];
      const { result, records } = await simulate(
        3000,
        seed,
        seed % 2 ? { faults: { schedule } } : {},
      );
      const known = new Map<string, number[]>();
      const ops = records
        .filter(({ kind }) => kind === 'operation')
        .flatMap(({ node, at, f, value, isAddition }) => {
          if (f === 'read')
            known.set(node, [
              ...(isAddition === true ? known.get(node)! : []),
              ...(value as number[]),
            ]);
          const common = { process: 0, f, time: Math.round(at * 1e6) };
          return [
            { ...common, type: 'invoke', value },
            { ...common, type: 'ok', value: f === 'read' ? known.get(node) : value },
          ];
        })
        .map((op, index) => ({ ...op, index }) as Op);
      expect(Object(result.measures).lost).to.equal(0);
      expect(Object(result.measures).stableLatencies).to.deep.equal(
        checkSetFull(ops, { add: 'broadcast' })['stable-latencies'],
      );
    }
  });
});
