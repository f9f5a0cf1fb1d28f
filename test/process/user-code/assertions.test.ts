import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run, search } from '../../../pkg/lab/index.ts';
import { quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('assertions in a protocol', () => {
  const folder = temporaryFolders();

  function experimentOf(section: string, body: string, library = 'chai') {
    const place = folder();
    symlinkSync(join(REPO_ROOT, 'node_modules'), join(place, 'node_modules'));
    const file = join(place, 'mine.mjs');
    writeFileSync(
      file,
      `import { assert, expect, should } from '${library}';
      let starts = 0;
      export default {
        state: () => ({ log: [{ value: 2 }, { value: 1 }] }),
        start(node) { starts++; node.decide(1); },
        ${section}: { mine({ nodes, nodes: [{ state: { log } }], settings }) { ${body}; } },
      };`,
    );
    return (last = 1) =>
      ({
        experiment: 'protocol',
        seed: 1,
        protocol: { file, settings: { last } },
        nodes: { count: 3 },
      }) as const;
  }

  const EQUAL = 'expect(log, "the log").to.deep.equal([{ value: 2 }, { value: settings.last }])';

  const ENGINES = quickOrLong<('sim' | 'tcp')[]>(['sim'], ['sim', 'tcp']);

  for (const section of ['checks', 'invariants']) {
    it(`pass or fail ${section} in every engine, with the message and line`, async () => {
      const experiment = experimentOf(section, EQUAL);
      const message = /the log: expected .* \(mine\.mjs:6\)/i;
      for (const engine of ENGINES) {
        const findingFor = async (last: number) =>
          (await run(experiment(last), { engine })).checks.find(({ name }) => name === 'mine');
        expect(await findingFor(1)).to.include({ verdict: 'pass' });
        expect(await findingFor(0))
          .to.include({ verdict: 'fail' })
          .and.have.property('detail')
          .that.matches(message);
      }
      expect(explore(experiment(1))).to.deep.include({ verdict: 'pass', leftOut: [] });
      expect(explore(experiment(0)).violation?.text).to.match(message);
      expect((await search(experiment(0), { jobs: 1, runs: 1 })).failure?.text).to.match(message);
    });
  }

  for (const [what, body, verdict] of [
    ['a returned assertion', 'return expect(log).to.have.length(2)', 'pass'],
    ['a list of assertions', 'return log.map((it) => expect(it.value).to.be.above(0))', 'pass'],
    ["a message that prints a node's record", 'expect(nodes).to.have.lengthOf.at.most(1)', 'fail'],
    ['another error', 'assert(log[5].value)', 'unknown'],
    ["a variable that checks can't read", 'expect(() => starts).not.to.throw()', 'unknown'],
    ['a write to a read-only state', 'expect(() => { log[0].value = 3; }).not.to.throw()', 'pass'],
  ] as const) {
    it(`give ${verdict} for ${what}`, async () => {
      const experiment = experimentOf('invariants', body)();
      expect([
        (await run(experiment, { engine: 'sim' })).verdict,
        explore(experiment).verdict,
      ]).to.deep.equal([verdict, verdict]);
    });
  }

  for (const [what, body, advice] of [
    ['expect instead of should', 'should(); log.should.have.length(2)', 'Use expect'],
    ["the user's line after a typo", 'expect(log).to.eqaul([])', 'mine.mjs:6'],
  ] as const)
    it(`point to ${what}`, async () => {
      const { checks } = await run(experimentOf('checks', body)(), { engine: 'sim' });
      expect(checks.find(({ name }) => name === 'mine')?.detail).to.include(advice);
    });

  it('suggest Chai instead of node:assert', () => {
    expect(() => explore(experimentOf('checks', EQUAL, 'node:assert/strict')())).to.throw(
      'install Chai',
    );
  });
});
