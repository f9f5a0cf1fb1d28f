/** Checks that invariants and checks get the same arguments over TCP as they do in a reference interpreter. */
import { expect } from 'chai';
import {
  randomProtocolScenario,
  experimentFor,
  observeRun,
} from '../../support/interpreter/executions.ts';
import { Interpreter } from '../../support/interpreter/interpreter.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/**
 * Lists the distinct node snapshots. They're sorted because steps on different nodes overlap in real time, so their
 * original order isn't defined.
 */
function recordsIn(moments: readonly string[]): string[] {
  return [
    ...new Set<string>(
      moments.flatMap((moment) =>
        JSON.parse(moment).nodes.map((node: object) => JSON.stringify(node)),
      ),
    ),
  ].toSorted();
}

describe('the arguments of invariants and checks over TCP', () => {
  const newFolder = temporaryFolders();

  for (const [seed, [fault, faults]] of Object.entries({
    'a crash in the middle of a handler': { plan: [{ node: 'n1', afterSends: 1 }] },
    'a scheduled crash': { schedule: [{ fault: 'crash', nodes: ['n2'], atMs: 1000 }] },
    'a restart': { schedule: [{ fault: 'restart', nodes: ['n1'], atMs: 700, forMs: 10 }] },
  }).entries()) {
    it(`match those in the reference interpreter after ${fault}`, async () => {
      const [scenario, folder] = [randomProtocolScenario(seed), newFolder()];
      const { seen, schedule } = await observeRun(
        experimentFor(scenario, folder, { engine: 'tcp', faults }),
        1,
        folder,
      );
      const expected = new Interpreter(scenario).follow(schedule);
      expect(recordsIn(seen.moments)).to.deep.equal(recordsIn(expected.moments));
      expect(seen.ends).to.deep.equal(expected.ends);
      expect(seen.moments.join()).to.include('"dead":true');
    });
  }
});
