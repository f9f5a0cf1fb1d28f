/** Custom gossip protocols. The fixtures are in `test/fixtures/gossip-mode`. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { errorText } from '../../../pkg/core/errors.ts';
import { nodeAddresses } from '../../../pkg/experiment/schema/nodes.ts';
import type { GossipResult } from '../../../pkg/kinds/gossip/result-format.ts';
import { shrunkFile } from '../../../pkg/lab/search/shrunk-file.ts';
import { expandSweep } from '../../../pkg/lab/sweep/expand.ts';
import { userCodeTimeouts } from '../../../pkg/user-code/sandbox/timeouts.ts';
import type { TraceRecord } from '../../../pkg/trace/record.ts';
import { gossipConfig } from '../../support/experiments/config.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { findShrunkFailure } from '../../support/experiments/search.ts';
import { useShortUserCodeTimeouts } from '../../support/sim-patience.ts';
import { simulateResult } from '../../support/experiments/simulate-result.ts';
import { didYouMean } from '../../support/texts.ts';

const FOLDER = join(REPO_ROOT, 'test/fixtures/gossip-mode');

interface Run {
  readonly result: GossipResult;
  readonly records: readonly TraceRecord[];
}

async function run(gossip: object, more: object = {}): Promise<Run> {
  const text = JSON.stringify({ experiment: 'gossip', nodes: { count: 4 }, gossip, ...more });
  const config = gossipConfig({ file: join(FOLDER, 'x.yaml'), text });
  const { result, records } = await simulateResult(config, 1);
  if (result.experiment !== 'gossip') throw new Error('of another kind');
  return { result, records };
}

const factsOf = ({ records }: Run, kind: string): readonly TraceRecord[] =>
  records.filter((record) => record.kind === kind);

describe('a custom gossip protocol', () => {
  it('chooses when and where to send, and has its "publish" and "deliver" events recorded automatically', async () => {
    const mode = { file: './twice.mjs', settings: { againMs: 50 } };
    const done = await run({ mode, messages: { count: 1, from: ['n2'] } }, { forMs: 1000 });
    expect(done.result.verdict, JSON.stringify(done.result.checks)).to.equal('pass');
    const [publish] = factsOf(done, 'publish');
    expect(publish).to.deep.include({ node: 'n2', id: 'n2:1', told: ['n3'] });
    const deliveries = factsOf(done, 'deliver').map(({ node, id, from, hops }) => [
      node,
      id,
      from,
      hops,
    ]);
    expect(deliveries).to.deep.equal([
      ['n3', 'n2:1', 'n2', 1],
      ['n4', 'n2:1', 'n3', 2],
      ['n1', 'n2:1', 'n4', 3],
    ]);
    // Each of the four nodes sends the rumor to its neighbor twice.
    expect(done.result.traffic.byKind).to.deep.equal({ rumor: 8 });
  });

  it('can send its own message types, and is notified of duplicate rumors', async () => {
    const done = await run(
      { mode: { file: './ask.mjs' }, messages: { count: 3 } },
      { network: { duplicate: 1 }, forMs: 1000 },
    );
    const { measures, traffic, verdict } = done.result;
    expect(verdict).to.equal('pass');
    expect(measures.rumors?.all).to.equal(1);
    // Only messages that carry a payload count as `rumor`.
    expect(traffic.byKind).to.have.all.keys('announce', 'message', 'rumor');
    const views = factsOf(done, 'counts').map(({ view }) => JSON.stringify(view));
    expect(views).to.have.length(4);
    for (const view of views) expect(view).to.match(/"again":[1-9]/);
  });

  it('matches the coverage and cost of the built-in protocol when it implements infect-and-die', async () => {
    const messages = { count: 400, perSecond: 1000, bytes: 1 };
    const more = { nodes: { count: 10 } };
    const [own, built] = await Promise.all(
      [{ file: './spec.mjs' }, 'spec'].map((mode) => run({ mode, fanOut: 3, messages }, more)),
    );
    const [mine, theirs] = [own?.result.measures.rumors, built?.result.measures.rumors];
    // The fraction of rumors that reach every node is 0.78, with a standard error of 0.02.
    expect(mine?.all).to.be.closeTo(theirs?.all ?? 0, 0.12);
    expect(mine?.coverage).to.be.closeTo(theirs?.coverage ?? 0, 0.02);
    expect(mine?.payloadsPerDelivery).to.be.closeTo(theirs?.payloadsPerDelivery ?? 0, 0.2);
    expect(mine?.theory, 'nothing is proven of it').to.equal(null);
  });

  it('sends only to peers that the membership protocol considers alive', async () => {
    const done = await run(
      {
        mode: { file: './spec.mjs' },
        fanOut: 3,
        messages: { count: 2, perSecond: 0.2, from: ['n1'] },
      },
      { membership: {}, faults: { schedule: [{ fault: 'crash', nodes: ['n4'], atMs: 100 }] } },
    );
    const told = factsOf(done, 'publish').map((fact) =>
      [...(fact['told'] as readonly string[])].toSorted(),
    );
    expect(told).to.deep.equal([
      ['n2', 'n3', 'n4'],
      ['n2', 'n3'],
    ]);
  });

  it('recovers its saved state after a restart', async () => {
    const done = await run(
      { mode: { file: './saves.mjs' }, messages: { count: 6, perSecond: 10, from: ['n1'] } },
      { faults: { schedule: [{ fault: 'restart', nodes: ['n2'], atMs: 250, forMs: 100 }] } },
    );
    expect(factsOf(done, 'log')).to.have.length(1);
    expect(factsOf(done, 'log')[0]).to.deep.include({ node: 'n2', text: 'had heard 3' });
    expect(done.result.verdict).to.equal('pass');
  });

  it("has its path resolved relative to the experiment file when it's listed in a sweep", () => {
    const sweep = { 'gossip.mode': ['push', { file: './spec.mjs' }] };
    const text = JSON.stringify({ experiment: 'gossip', nodes: { count: 4 }, gossip: {}, sweep });
    const config = gossipConfig({ file: join(FOLDER, 'x.yaml'), text });
    const modes = expandSweep(config, FOLDER).cells.map(
      ({ config: cell }) => cell.experiment === 'gossip' && cell.gossip?.mode,
    );
    expect(modes).to.deep.equal(['push', { file: join(FOLDER, 'spec.mjs'), settings: {} }]);
  });
});

describe('a rare failure in a custom gossip protocol', () => {
  it('is found by simulation testing and shrunk to fewer nodes', async () => {
    const mode = { file: './mistakes/rare.mjs' };
    const text = JSON.stringify({ experiment: 'gossip', nodes: { count: 6 }, gossip: { mode } });
    const config = gossipConfig({ file: join(FOLDER, 'x.yaml'), text });
    const found = await findShrunkFailure({ config, runs: 100, check: 'no-errors' });
    if (found === undefined) throw new Error('nothing was found');
    expectMentions(found.sentence, 'rare.mjs:3');
    const shrunk = gossipConfig({ file: 'y.yaml', text: shrunkFile(found, 'y.yaml') });
    expect(shrunk.gossip?.mode).to.deep.include({ file: join(FOLDER, 'mistakes/rare.mjs') });
    expect(nodeAddresses(shrunk)).to.have.length.within(2, 5);
    const { result } = await simulateResult(shrunk, shrunk.seed ?? 0);
    expect(result.verdict).to.equal('fail');
  });
});

/** Mistakes that are detected when the file is loaded. */
const REFUSED: Readonly<Record<string, readonly Mention[]>> = {
  'handler-name.mjs': ['handler-name.mjs', 'onLearned', didYouMean('"learned"')],
  'a-protocol.mjs': ['a-protocol.mjs', 'export default', 'learned', 'start'],
  // The error lists the valid handler names.
  'with-checks.mjs': ['with-checks.mjs', 'learned', 'again', 'timer'],
  'missing.mjs': ['gossip.mode.file', 'missing.mjs', 'ENOENT'],
};

/** Mistakes that are detected at run time, and reported with the node, line, and event. */
const FAILED: Readonly<Record<string, readonly Mention[]>> = {
  'rare.mjs': ['rare.mjs:3', 'learned', 'Error: rare'],
  'type-error.mjs': ['type-error.mjs:4', 'learned(n1:1, n1)', 'TypeError', 'name'],
  'unknown-rumor.mjs': ['n1', 'unknown-rumor.mjs:3', 'learned(n1:1)', 'node.tell', 'n2'],
  'stranger.mjs': ['n1', 'stranger.mjs:3', 'node.tell', 'n2', 'n3', 'n4'],
  'sample.mjs': ['n1', 'sample.mjs:3', 'node.sample', 'count', 'undefined'],
  'no-timer.mjs': ['n1', 'no-timer.mjs:1', 'timer', 'n1:1'],
  'lost-rejection.mjs': ['n1', 'lost-rejection.mjs:3', 'Error: lost'],
};

const HANGING = 'endless.mjs';

const mistake = (name: string): Promise<Run> =>
  run({ mode: { file: `./mistakes/${name}` }, messages: { count: 50, perSecond: 100 } });

/** Runs a fixture and returns the message of its failed `no-errors` check. */
async function failure(name: string): Promise<string> {
  const { result } = await mistake(name);
  const found = result.checks.find(({ verdict }) => verdict === 'fail');
  expect(found?.name).to.equal('no-errors');
  expect(found?.detail).to.match(/\bn\d\b/);
  return found?.detail ?? '';
}

describe('faulty custom gossip protocols', () => {
  it('have a test case for every fixture file', () => {
    const listed = [...Object.keys(REFUSED), ...Object.keys(FAILED), HANGING];
    expect(listed).to.include.members(readdirSync(join(FOLDER, 'mistakes')));
  });

  for (const [name, tells] of Object.entries(REFUSED)) {
    it(`are rejected at load time: ${name}`, async () => {
      expectMentions(await mistake(name).then(() => 'nothing', errorText), ...tells);
    });
  }

  for (const [name, tells] of Object.entries(FAILED)) {
    it(`fail with an error that names the node, event, and line: ${name}`, async () => {
      expectMentions(await failure(name), ...tells);
    });
  }

  describe('with an infinite loop', () => {
    useShortUserCodeTimeouts();

    it('time out with an error that names the node, event, and line', async () => {
      const detail = await failure(HANGING);
      expect(detail).to.match(/\bendless\.mjs:[45]\b/);
      expectMentions(detail, 'n1', 'learned(n1:1)', userCodeTimeouts.stepMs);
    });
  });
});
