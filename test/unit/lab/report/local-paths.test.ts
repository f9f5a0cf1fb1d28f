import { homedir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { withoutLocalPaths } from '../../../../pkg/lab/report/local-paths.ts';
import { temporaryFolders } from '../../../support/temporary.ts';

describe('withoutLocalPaths', () => {
  const temporary = temporaryFolders();

  const page = {
    name: '',
    verdict: 'pass',
    summary: '',
    about: [],
    checks: [],
    figures: [],
  } as const;

  const shortened = (summary: string, folder = temporary(), files: string[] = []) =>
    withoutLocalPaths({ ...page, summary }, folder, files).summary;

  it('keeps a path usable if it is in the working directory or the home folder', () => {
    const text = `python3 ${process.cwd()}/a/b.py ${homedir()}/c.yaml failed`;
    // A top-level folder, such as /root, isn't hidden.
    const home = homedir().lastIndexOf('/') > 0 ? '~' : homedir();
    expect(shortened(text)).to.equal(`python3 a/b.py ${home}/c.yaml failed`);
  });

  it('hides a path that was cut short', () => {
    for (let length = homedir().indexOf('/', 1) + 1; length < homedir().length; length++)
      expect(shortened(`No such file: '${homedir().slice(0, length)}…`)).to.equal(
        "No such file: '…",
      );
  });

  it("hides the report's folder, and those of the experiment's files", () => {
    const [folder, other] = [join(temporary(), 'my (first) run'), temporary()];
    const text = `'${folder}/config.yaml' --set file=${other}/lib/x.mjs:3`;
    expect(shortened(text, folder, [join(other, 'main.mjs'), 'python3'])).to.equal(
      "'.../my (first) run/config.yaml' --set file=.../lib/x.mjs:3",
    );
  });

  it("doesn't change a user's data, even if it names a real file", () => {
    const text = `n1 chose /var/lock/db, "/usr/bin" and ${homedir()}ling/a at 3/4, see https://example.org/usr/bin`;
    expect(shortened(text)).to.equal(text);
  });

  it("doesn't change data that starts with a top-level folder, even if the experiment is there", () => {
    expect(shortened('n1 chose /app/db', temporary(), ['/app/locks.mjs'])).to.equal(
      'n1 chose /app/db',
    );
  });

  it('offers a command only if it can be pasted', () => {
    const [folder, other] = [join(temporary(), 'my run'), temporary()];
    const commandFor = (file: string) =>
      withoutLocalPaths({ ...page, repeat: `node cmd/run.js '${file}' --seed 1` }, folder, [file])
        .repeat;
    expect(commandFor(`${folder}/config.yaml`)).to.equal(
      'node cmd/run.js <folder>/config.yaml --seed 1',
    );
    expect(commandFor(`${homedir()}/a b.yaml`)).to.equal("node cmd/run.js ~/'a b.yaml' --seed 1");
    expect(commandFor(`${other}/a.yaml`)).to.equal(undefined);
  });
});
