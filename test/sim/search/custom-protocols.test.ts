import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run, search } from '../../../pkg/lab/index.ts';
import { quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const fixture = (name: string) => join(REPO_ROOT, `test/fixtures/searches/${name}.yaml`);
const OPTIONS = { seed: 1, runs: quickOrLong(20, 100), jobs: 1, shrink: false };
const BUG = { 'protocol.settings.bug': true };

const verdictWith = async (set: Record<string, unknown>) =>
  (await search(fixture('echo'), { ...OPTIONS, set })).verdict;

describe('a search of a custom protocol', () => {
  const folder = temporaryFolders();

  it('counts a run that leaves no node up as vacuous', async () => {
    const { verdict, vacuous } = await search(fixture('highest'), {
      ...OPTIONS,
      runs: 300,
      set: { 'faults.random.all': 5 },
    });
    expect(verdict).to.equal('pass');
    expect(vacuous).to.be.above(0);
  });

  it('makes the leader Byzantine only with placement: random', async () => {
    const random = { 'faults.liars.placement': 'random' };
    expect([
      await verdictWith(BUG),
      await verdictWith(random),
      await verdictWith({ ...BUG, ...random }),
    ]).to.deep.equal(['pass', 'pass', 'fail']);
  });

  it('shrinks a failure to a case that the fixed protocol passes', async () => {
    const { failure } = await search(fixture('trim'), { ...OPTIONS, shrink: true, set: BUG });
    const fixed = await run(failure!.experiment, { set: { 'protocol.settings.bug': false } });
    expect(fixed.verdict, fixed.summary).to.equal('pass');
  });

  it('locates an error while the file loads', async () => {
    expect(await search(fixture('typo'), OPTIONS).catch(String)).to.include('typo.mjs:1:');
  });

  it('lets a package mark globalThis while it loads, but not the protocol', async () => {
    const place = folder();
    mkdirSync(join(place, 'node_modules/marker'), { recursive: true });
    writeFileSync(
      join(place, 'node_modules/marker/index.js'),
      'if (globalThis.mark) throw 1;\nglobalThis.mark = true;',
    );
    const verdictOf = async (name: string, step: string) => {
      const file = join(place, name);
      writeFileSync(
        file,
        `import 'marker';\nexport default { start(node) { ${step}; node.decide(1); } };`,
      );
      return (
        await search(
          { experiment: 'protocol', protocol: { file }, nodes: { count: 2 } },
          { ...OPTIONS, runs: 2 },
        )
      ).verdict;
    };
    expect(await verdictOf('reads.mjs', 'globalThis.Math.abs(1)')).to.equal('pass');
    expect(await verdictOf('shares.mjs', 'globalThis.leader ??= node.id')).to.equal('fail');
  });
});
