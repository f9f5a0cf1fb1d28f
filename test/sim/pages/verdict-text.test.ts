/**
 * Reports from simulation testing and model checking state their verdict once, and don't repeat it in the list of
 * checks.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { Page } from '../../../pkg/report/page.ts';
import { expectMentions, textMentions } from '../../support/facts.ts';
import { readPage } from '../../support/pages/pages.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const BUG = join(REPO_ROOT, 'test/fixtures/explore/no-lock.yaml');

/** An experiment that ends long before its scheduled crash, so simulation testing is inconclusive. */
const LATE_CRASH = `experiment: agreement
nodes: { inputs: [0, 1, 2] }
agreement: { f: 1 }
faults: { schedule: [{ fault: crash, nodes: [n1], atMs: 9000 }] }
`;

describe("a report's header", () => {
  const folder = temporaryFolders();

  async function pageOf(command: string, config: string, ...options: string[]): Promise<Page> {
    const out = join(folder(), 'out');
    await call('murmuration', [command, '--config', config, '--out', out, ...options]);
    return readPage(out);
  }

  it('shows a model checking failure as the verdict, without also listing it as a check', async () => {
    const { verdict, verdictLabel, checks } = await pageOf('explore', BUG);
    expect([verdict, checks]).to.deep.equal(['fail', []]);
    expect(verdictLabel).to.be.a('string');
  });

  it('names the failing seed instead of the whole planned range of seeds', async () => {
    const { about } = await pageOf('sim', BUG, '--seed', '70', '--runs', '900', '--jobs', '1');
    expectMentions(about[0] ?? '', 'seed');
    expect(textMentions(about[0] ?? '', 969)).to.equal(false);
  });

  it("doesn't claim that every run passed if simulation testing is inconclusive", async () => {
    const config = join(folder(), 'late.yaml');
    writeFileSync(config, LATE_CRASH);
    const { verdict, checks } = await pageOf('sim', config, '--runs', '3', '--jobs', '1');
    expect([verdict, checks]).to.deep.equal(['unknown', []]);
  });
});
