/** The model checker must not pass a protocol that fails in the simulator. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Random } from '../../../pkg/core/random.ts';
import { explore, run } from '../../../pkg/lab/index.ts';
import { quickOrLong } from '../../support/effort.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const fixture = (name: string) => `test/fixtures/explore/${name}.yaml`;
const FIXED = { 'protocol.settings.bug': false };

const SWAPS = [
  [/ === /g, ' !== '],
  [/ !== /g, ' === '],
  [/ && /g, ' || '],
  [/ \|\| /g, ' && '],
  [/ >=? /g, ' < '],
  [/ <=? /g, ' > '],
  [/node\.(send|broadcast|after|cancel|decide|answer)\(/g, 'void ('],
  [/\.every\(/g, '.some('],
  [/\btrue\b/g, 'false'],
  [/\bfalse\b/g, 'true'],
  [/if \(!/g, 'if ('],
] as const;

function mutantsOf(source: string) {
  const handlers = source.slice(0, source.search(/\n {2}(invariants|checks)\b|$/));
  return SWAPS.flatMap(([pattern, text]) =>
    [...handlers.matchAll(pattern)].map(
      ({ index, 0: found }) => source.slice(0, index) + text + source.slice(index + found.length),
    ),
  );
}

async function failsInSimulator(experiment: string, settings: object) {
  const set = { ...settings, 'protocol.sendsMax': 2000, 'protocol.twice': false };
  for (let seed = 1; seed <= 4; seed++)
    if ((await run(experiment, { engine: 'sim', seed, set })).verdict === 'fail') return true;
  return false;
}

describe('the model checker, compared with the simulator,', () => {
  const folder = temporaryFolders();
  const examples = quickOrLong([], ['anti-entropy', 'two-phase']).map(
    (name) => `examples/model-checking/${name}.yaml`,
  );

  for (const [flushMs, verdict] of [
    [10, 'pass'],
    [900, 'unknown'],
  ] as const)
    it(`knows whether a message every 500 ms holds off a timer of ${flushMs} ms`, async () => {
      const set = { 'protocol.settings.flushMs': flushMs };
      expect(explore(fixture('batch'), { set, backlog: 2 })).to.include({ verdict });
      expect(await failsInSimulator(fixture('batch'), set)).to.equal(verdict !== 'pass');
    });

  for (const experiment of [
    ...['evict', 'heartbeat', 'detector', 'quorum-lease', 'rounds'].map(fixture),
    ...examples,
  ])
    it(`passes no failing mutant of ${experiment}`, async () => {
      const mutants = mutantsOf(readFileSync(experiment.replace('.yaml', '.mjs'), 'utf8'));
      let failing = 0;
      for (const source of Random.fromSeed(1).shuffle(mutants)) {
        const set = { ...FIXED, 'protocol.file': join(folder(), 'mutant.mjs') };
        writeFileSync(set['protocol.file'], source);
        if (!(await failsInSimulator(experiment, set))) continue;
        expect(
          explore(experiment, { set, states: 20_000, backlog: 2 }).verdict,
          source,
        ).not.to.equal('pass');
        if (++failing === quickOrLong(1, Infinity)) break;
      }
      expect(failing).to.be.above(0);
    });

  for (const [name, verdict] of Object.entries({
    evict: 'unknown',
    heartbeat: 'unknown',
    'quorum-lease': 'unknown',
    rounds: 'unknown',
    hedge: 'fail',
  }))
    it(`gives ${verdict} for the bug in ${name}, and passes its fix`, () => {
      const verdicts = [{}, FIXED].map(
        (set) => explore(fixture(name), { backlog: 2, set }).verdict,
      );
      expect(verdicts).to.deep.equal([verdict, 'pass']);
    });

  it('says so if a pass may depend on an early timeout', () => {
    expect(String(explore(fixture('indirect'), { backlog: 2 }).notes)).to.match(/"evicted".*sim/);
    expect(explore(fixture('evict'), { set: FIXED }).notes).to.equal(undefined);
  });
});
