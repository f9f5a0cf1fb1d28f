import { appendFileSync, copyFileSync, cpSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { assertReplaceable, isOwnFile } from '../../../../pkg/lab/folder/own-files.ts';
import { REPO_ROOT } from '../../../support/repository.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

const FIXTURES = join(REPO_ROOT, 'test/fixtures');

describe('detection of generated files', () => {
  const newFolder = temporaryFolders();
  const stored = readdirSync(FIXTURES, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^(?:stored|released)\//.test(path),
  );

  for (const [format, name] of [
    ['bundle', /\/(?:protocol|liar|attacker|measures|rule|averaging|code-1-middle)\.js$/],
    ['counterexample', /counterexample\.txt$/],
    ['report', /report\.html$/],
    ['script', /\.sh$/],
    ['scriptConfig', /scripts\/config\.yaml$/],
    ['search', /(?:search|survey|checkpoint)\.json$/],
    ['shrunk', /shrunk\.yaml$/],
    ['storage', /memory\.jsonl$/],
    ['sweep', /sweep\.json$/],
    ['sweepTable', /\/(?:sweep|runs|curves)\.csv$/],
    ['trace', /trace\.jsonl$/],
  ] as const) {
    it(`recognizes every "${format}" file that earlier releases wrote, and doesn't match any other file`, () => {
      const expected = stored.filter((path) => name.test(path));
      expect(expected).to.not.have.length(0);
      expect(stored.filter((path) => isOwnFile(join(FIXTURES, path), format))).to.deep.equal(
        expected,
      );
    });
  }

  it("treats a run's config.yaml as the user's file once it's copied out of the run folder", () => {
    const [run, project] = [join(FIXTURES, 'stored/0.4/twins'), newFolder()];
    copyFileSync(join(run, 'config.yaml'), join(project, 'config.yaml'));
    expect(isOwnFile(join(run, 'config.yaml'), 'runConfig')).to.equal(true);
    expect(isOwnFile(join(project, 'config.yaml'), 'runConfig')).to.equal(false);
  });

  it("refuses to replace the launch scripts' config.yaml once the user adds a comment to it", () => {
    const folder = newFolder();
    cpSync(join(FIXTURES, 'released/scripts'), folder, { recursive: true });
    const replace = () => assertReplaceable(folder, { 'config.yaml': 'scriptConfig' });
    expect(replace).to.not.throw();
    appendFileSync(join(folder, 'config.yaml'), '# Tuned for our cluster.\n');
    expect(replace).to.throw('config.yaml');
  });

  it('refuses to replace a symbolic link whose target is missing', () => {
    const folder = newFolder();
    symlinkSync('elsewhere', join(folder, 'report.html'));
    expect(() => assertReplaceable(folder, { 'report.html': 'report' })).to.throw('report.html');
  });
});
