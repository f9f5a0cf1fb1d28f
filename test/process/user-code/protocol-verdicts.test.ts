/** The experiments in `test/fixtures/protocol-verdicts` that need real processes. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const fixture = (name: string): string =>
  join(REPO_ROOT, 'test/fixtures/protocol-verdicts', `${name}.yaml`);

describe('a custom protocol run', () => {
  const folder = temporaryFolders();
  const run = (...args: string[]) => call('run', args, { cwd: folder() });

  for (const [name, what] of [
    ['boot', 'gives a restarted process the full settleMs after it boots'],
    ['tcp-restart', 'passes even if a node is killed while saving its state'],
  ] as const) {
    it(what, async () => {
      const { code, stdout } = await run('--config', fixture(name), '--out', name);
      expect(code, stdout).to.equal(0);
    });
  }

  it("reproduces a sweep's failure from the printed command, which includes the chosen Byzantine strategy", async () => {
    const { code, stdout } = await run('--config', fixture('sweep-strategy'), '--out', 'sweep');
    expect(code).to.equal(1);
    expectMentions(stdout, 'faults.liars.strategy');
    const printed = /cmd\/run\.js'? (--config .*)/.exec(stdout)?.[1] ?? '';
    const words = printed.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", ''));
    expect((await run(...words, '--out', 'again')).code).to.equal(1);
  });
});
