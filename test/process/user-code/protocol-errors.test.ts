import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { AgreementResult as Result } from '../../../pkg/kinds/agreement/result.ts';
import { long } from '../../support/effort.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { tcpRun } from '../../support/processes/tcp-run.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const fixture = (name: string): object => ({
  file: join(REPO_ROOT, 'test/fixtures/protocol', name),
});

describe('protocol error reports over TCP', () => {
  const folder = temporaryFolders();

  /** Runs a protocol on two nodes. */
  const run = (protocol: object, more: object = {}): Promise<Result> => {
    const experiment = { experiment: 'protocol', nodes: { count: 2 }, protocol, ...more };
    return tcpRun(experiment, join(folder(), 'run'));
  };

  const cases: Readonly<Record<string, readonly Mention[]>> = {
    'type-error.mjs': ['type-error.mjs:6', 'TypeError', 'hi'],
    'lost-rejection.mjs': ['lost-rejection.mjs:3', 'start', 'Error: lost'],
  };
  for (const [name, tells] of Object.entries(cases)) {
    it(`include the node, source line, and triggering event for ${name}`, async () => {
      const { verdict, checks } = await run(fixture(name));
      expect(verdict).to.equal('fail');
      const { detail = '' } = checks.find((check) => check.name === 'no-errors') ?? {};
      expectMentions(detail, ...tells);
      expect(detail).to.match(/\bn[12]\b/);
    });
  }

  long('include the line of an endless loop, even if the loop catches errors', async () => {
    const file = join(folder(), 'endless.mjs');
    writeFileSync(
      file,
      `export default {
        start(node) {
          while (node.self === 'n1') try { for (;;); } catch {}
        },
      };`,
    );
    const { verdict, checks } = await run({ file });
    const details = checks.map(({ detail }) => detail).join('\n');
    expect(verdict, details).to.equal('fail');
    expect(details).to.include('endless.mjs:3');
  });

  it("name an external program that a node can't start", async () => {
    const { verdict, cause } = await run({ program: ['./none'] });
    expect(verdict).to.equal('unknown');
    expect(cause).to.match(/^n[12]\b/);
    expectMentions(cause, './none');
  });

  it('say that undecided nodes are still alive when the run times out', async () => {
    const file = join(folder(), 'ticking.mjs');
    writeFileSync(
      file,
      'const tick = (node) => node.after(50, "tick"); export default { start: tick, timer: tick };',
    );
    const { verdict, cause } = await run({ file }, { master: { runMs: 200 } });
    expect(verdict).not.to.equal('pass');
    expectMentions(cause, 200, 'n1', 'n2', 'alive');
  });
});
