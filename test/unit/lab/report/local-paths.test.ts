import { mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { withoutLocalPaths } from '../../../../pkg/lab/report/local-paths.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

describe('withoutLocalPaths', () => {
  const temporary = temporaryFolders();

  function shortened(summary: string, folder = temporary()): string {
    const page = {
      name: '',
      verdict: 'pass',
      summary,
      about: [],
      checks: [],
      figures: [],
    } as const;
    return withoutLocalPaths(page, folder).summary;
  }

  it('keeps a path usable if it is in the working directory or the home folder', () => {
    const text = `python3 ${process.cwd()}/a/b.py ${homedir()}/c.yaml failed`;
    expect(shortened(text)).to.equal('python3 a/b.py ~/c.yaml failed');
  });

  it('hides a path that was cut short', () => {
    for (let length = homedir().indexOf('/', 1) + 1; length < homedir().length; length++)
      expect(shortened(`No such file: '${homedir().slice(0, length)}…`)).to.equal(
        "No such file: '…",
      );
  });

  it('keeps only the end of any other path', () => {
    const folder = join(temporary(), 'my (first) run');
    mkdirSync(folder);
    const text = `'${folder}/config.yaml' --set file=${temporary()}/x.mjs:3`;
    expect(shortened(text, folder)).to.equal(
      "'.../my (first) run/config.yaml' --set file=.../x.mjs:3",
    );
  });

  it("doesn't change text that only looks like a path", () => {
    const text =
      'n1 wrote "/users/ada" and /tmp/no-such-key at 3/4, see https://example.org/usr/bin';
    expect(shortened(text)).to.equal(text);
  });
});
