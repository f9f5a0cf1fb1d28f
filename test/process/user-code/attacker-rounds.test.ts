/** Recomputes every round of runs with custom attackers, without any of Murmuration's code. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import { run } from '../../../pkg/lab/index.ts';
import { everyNth, quickOrLong } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

type Attack = (context: { round: number; to: string; heard: number[] }) => number | null;

const ATTACKS: Record<string, Attack> = {
  'on-off': ({ round }) => (round % 2 === 0 ? null : 1000),
  adaptive: ({ heard }) => heard.reduce((sum, x, i) => sum + x * (i + 1), 0) / 20,
  'adaptive on-off': ({ round, to, heard }) =>
    (round + Number(to.slice(1))) % 3 === 0 ? null : heard.reduce((sum, x) => sum + x, 0),
};
const GRAPHS = {
  undirected: [[1, 2, 5, 6]],
  directed: [[1, 2, 3]],
  changing: [
    [1, 2],
    [3, 4, 5],
  ],
};
const [INPUTS, ROUNDS] = [[10, 80, 25, 40, 95, 55, 70], 5];
const [N, LIAR] = [INPUTS.length, INPUTS.length - 1];

/** Only some seeds let a neighbor's message overtake its message from the round before. */
const ENGINES = [
  'tcp',
  ...Array.from({ length: quickOrLong(10, 40) }, () => 'sim' as const),
] as const;

function expectedRounds(sequence: number[][], attack: Attack): number[][] {
  const rows = [INPUTS.slice(0, LIAR)];
  for (let round = 0; round < ROUNDS; round++) {
    const values = rows[round]!;
    const sendersOf = (i: number) =>
      sequence[round % sequence.length]!.map((offset) => (i - offset + N) % N);
    const heard = sendersOf(LIAR)
      .map((j) => values[j]!)
      .toSorted((a, b) => a - b);
    rows.push(
      values.map((own, i) => {
        const got = sendersOf(i).map(
          (j) => values[j] ?? attack({ round, to: `n${i + 1}`, heard }) ?? own,
        );
        return got.reduce((sum, x) => sum + x, own) / (got.length + 1);
      }),
    );
  }
  return rows;
}

describe('a defenseless rule under a custom attack', () => {
  const folder = temporaryFolders();
  for (const [g, [graph, offsets]] of Object.entries(GRAPHS).entries())
    for (const [a, [name, attack]] of Object.entries(ATTACKS).entries())
      everyNth(4, g + a)(
        `has the right values in both engines (${name} attacker, ${graph} graph)`,
        async () => {
          const baseFolder = folder();
          writeFileSync(join(baseFolder, 'attack.mjs'), `export default ${String(attack)}`);
          writeFileSync(
            join(baseFolder, 'mean.mjs'),
            'export default (_, { heard }) => heard.reduce((a, b) => a + b) / heard.length',
          );
          const sequence = offsets.map((each) => ({ kind: 'chord' as const, offsets: each }));
          for (const [seed, engine] of ENGINES.entries()) {
            const { rounds } = await run(
              {
                experiment: 'agreement',
                nodes: { inputs: INPUTS },
                agreement: {
                  model: 'sync-graph',
                  f: 1,
                  outsideModel: 'label',
                  rule: { file: './mean.mjs' },
                  topology: sequence.length > 1 ? { sequence } : sequence[0]!,
                  stop: { after: ROUNDS },
                },
                network: { delayMs: { min: 0, max: 20 }, roundMs: 500 },
                faults: { liars: { nodes: ['n7'], strategy: { file: './attack.mjs' } } },
              },
              { baseFolder, seed, engine },
            );
            for (const [round, row] of expectedRounds(offsets, attack).entries())
              for (const [i, value] of row.entries())
                expect(
                  rounds[round]!.values[`n${i + 1}`],
                  `${engine}, round ${round}`,
                ).to.be.closeTo(value, 1e-9);
          }
        },
      );
});
