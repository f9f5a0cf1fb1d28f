/** A screened search gives the same result in shards as on one machine, even if a shard is resumed. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { temporaryFolders } from '../../support/temporary.ts';

/** Each node has this chance of setting `state.x`. */
const protocolWith = (odds: number, checks: string) => `export default {
  start(node) { node.state.x = node.random() < ${odds}; },
  message() {},
  ${checks}
};`;

const SAFE = 'invariants: { safe: ({ nodes }) => nodes.every(({ state }) => !state.x) }';
const THROWS =
  'checks: { safe: ({ nodes }) => nodes.every(({ state }) => !state.x || state.missing.field) }';

describe('a screened search in shards', () => {
  const newFolder = temporaryFolders();

  function searchOf(code: string) {
    const cwd = newFolder();
    writeFileSync(join(cwd, 'p.mjs'), code);
    writeFileSync(
      join(cwd, 'p.yaml'),
      'experiment: protocol\nprotocol: { file: ./p.mjs, forMs: 10 }\nnodes: { count: 2 }\n',
    );
    const sim = (out: string, ...more: string[]) => {
      const screen = more.includes('--screen') ? [] : ['--screen', '900'];
      const args = ['p.yaml', '--seed', '1', '--runs', '60', '--jobs', '1', ...screen];
      return call('sim', [...args, '--out', out, ...more], { cwd });
    };
    const path = (...names: string[]) => join(cwd, ...names);
    const read = (out: string, file = 'search.json') =>
      JSON.parse(readFileSync(path(out, file), 'utf8').replaceAll(`${out}/`, ''));
    const reportIn = (out: string) => ({ ...read(out), seconds: undefined });
    return { sim, path, read, reportIn };
  }

  for (const [verdict, code] of [
    ['pass', protocolWith(0, SAFE)],
    ['fail', protocolWith(0.002, SAFE)],
    ['unknown', protocolWith(0.002, THROWS)],
  ] as const)
    it(`merges into the same report as on one machine (${verdict})`, async () => {
      const { sim, reportIn } = searchOf(code);
      const whole = await sim('whole');
      expect(reportIn('whole').verdict).to.equal(verdict);
      expect(reportIn('whole').screened.seeds).to.be.above(0);
      for (const part of [1, 2, 3]) await sim(`part-${part}`, '--shard', `${part}/3`);
      const merged = await sim('merged', '--merge', 'part-1', 'part-2', 'part-3');
      expect(merged.code, merged.stderr).to.equal(whole.code);
      expect(reportIn('merged')).to.deep.equal(reportIn('whole'));
    });

  it("doesn't let an inconclusive seed hide a later failure", async () => {
    const { sim, reportIn } = searchOf(`export default {
      start(node) { node.state.x = node.random(); },
      checks: { safe: ({ nodes: [{ state }] }) => state.x > 0.002 && (state.x > 0.012 || state.missing.field) },
    };`);
    await sim('whole');
    const { verdict, failed } = reportIn('whole');
    expect(verdict).to.equal('fail');
    for (const part of [1, 2, 3]) await sim(`part-${part}`, '--shard', `${part}/3`);
    expect(reportIn('part-1').verdict).to.equal('unknown');
    await sim('merged', '--merge', 'part-1', 'part-2', 'part-3');
    expect(reportIn('merged')).to.include({ verdict: 'fail', failed });
  });

  it("doesn't merge until every seed is screened, and resumes without losing an inconclusive run", async () => {
    const { sim, path, read, reportIn } = searchOf(protocolWith(0.01, THROWS));
    for (const part of [1, 2]) await sim(`part-${part}`, '--shard', `${part}/2`);
    const unbroken = reportIn('part-1');
    expect(unbroken.verdict).to.equal('unknown');

    // Imitate a shard that was interrupted after the first half of its 500 screened seeds.
    await sim('half', '--shard', '1/2', '--screen', '500');
    for (const file of ['search.json', 'checkpoint.json']) {
      const half = read('half', file);
      const screened = { ...half.screened, requested: 500 };
      const stopped = { ...half, screened, screenedSeeds: unbroken.screenedSeeds };
      writeFileSync(path('part-1', file), JSON.stringify(stopped));
    }
    const early = await sim('early', '--merge', 'part-1', 'part-2');
    expect(early.code).to.equal(2);
    expectMentions(early.stderr, 'ERR_PARTS', 'part-1', 250);

    rmSync(path('part-1', 'search.json'));
    const resumed = await sim('part-1', '--shard', '1/2');
    expectMentions(resumed.stdout.split('\n')[0]!, 'resuming', 250);
    expect(reportIn('part-1')).to.deep.equal(unbroken);
  });

  it('rejects a shard that screened other seeds', async () => {
    const { sim } = searchOf(protocolWith(0, SAFE));
    await sim('part-1', '--shard', '1/2');
    await sim('part-2', '--shard', '2/2', '--screen', '0');
    const { code, stderr } = await sim('merged', '--merge', 'part-1', 'part-2');
    expect(code).to.equal(2);
    expectMentions(stderr, 'part-2', '--screen');
  });
});
