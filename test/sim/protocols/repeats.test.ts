/** A Byzantine node can send a message twice, without any help from the network. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { explore, run, search } from '../../../pkg/lab/index.ts';
import { readReport } from '../../../pkg/lab/report/report-file.ts';
import { inlineProtocols } from '../../support/experiments/inline-protocol.ts';
import { quickOrLong } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const fixture = (name: string): string => join(REPO_ROOT, 'test/fixtures/byzantine', name);
const network = { delayMs: { min: 1, max: 20 } };

/** With `settings.bug`, both protocols count messages instead of senders. */
const COUNTING = {
  validity: {
    experiment: 'protocol',
    protocol: { file: fixture('trim.mjs'), f: 1, settings: { bug: true } },
    nodes: { inputs: [20, 21, 22, 23, 24, 25] },
    network,
    faults: { liars: { nodes: 1 } },
  },
  totality: {
    experiment: 'protocol',
    protocol: { file: fixture('tally.mjs'), f: 1, forMs: 300, settings: { bug: true } },
    nodes: { inputs: [10, 20, 30, 40] },
    network,
    faults: { liars: { nodes: 1, placement: 'random' } },
  },
} as const;

const OPTIONS = { seed: 1, runs: 100, jobs: 1 };
const PASSING = { ...OPTIONS, runs: quickOrLong(20, 100) };

describe('a Byzantine node that repeats its messages', () => {
  const [inline, folder] = [inlineProtocols(), temporaryFolders()];

  for (const [check, experiment] of Object.entries(COUNTING)) {
    it(`breaks ${check} in a default search, and the shrunk case shows the repeat`, async () => {
      const { failure } = await search(experiment, OPTIONS);
      expect(failure).to.include({ check });
      const out = join(folder(), 'run');
      expect(await run(failure!.experiment, { out })).to.include({ verdict: 'fail' });
      expectMentions(JSON.stringify(readReport(join(out, 'report.html'))), 'twice', '(again)');
    });

    it(`doesn't break ${check} if the protocol counts senders`, async () => {
      const set = { 'protocol.settings.bug': false };
      expect(await search(experiment, { ...PASSING, set })).to.include({ verdict: 'pass' });
    });
  }

  it('is left out if the experiment names a strategy or turns repeats off', async () => {
    for (const set of [{ 'faults.liars.strategy': 'alter' }, { 'faults.liars.repeat': false }])
      expect(await search(COUNTING.validity, { ...PASSING, set })).to.include({ verdict: 'pass' });
  });

  const withLiar = (code: string, liars: object, protocol: object = {}) =>
    inline(code, {
      protocol: { f: 1, forMs: 200, ...protocol },
      network: { delayMs: 2 },
      faults: { liars: { nodes: ['n2'], ...liars } },
    });

  it("is shrunk away if the bug doesn't need it", async () => {
    const trusting = `export default {
      start: (node) => node.broadcast({ value: 1 }),
      message(node, { value }) { if (value !== 1) throw new Error('It was altered.'); },
    };`;
    const experiment = withLiar(trusting, { strategy: 'alter', fields: 'all', repeat: true });
    const { failure } = await search(experiment, OPTIONS);
    expect(failure?.experiment.faults)
      .to.have.property('liars')
      .that.does.not.have.property('repeat');
  });

  for (const [what, message, repeats] of [
    ['the same message', '1', 1],
    ['a new message each time', 'node.random()', 10],
  ] as const) {
    it(`counts as lying, and causes no storm if the nodes keep exchanging ${what}`, async () => {
      const rally = `export default {
        start: (node) => node.id === 'n1' && node.broadcast(1),
        message: (node) => node.broadcast(${message}),
      };`;
      // Without splits, twins behave honestly.
      const [plain, repeating] = await Promise.all(
        [false, true].map((repeat) =>
          run(withLiar(rally, { strategy: 'twins', splitForMs: 0, repeat })),
        ),
      );
      expect(plain).to.include({ verdict: 'unknown' });
      expect(repeating).to.include({ verdict: 'pass' });
      expectMentions(repeating!.checks.find(({ name }) => name === 'lies')!.detail, repeats);
      expect(repeating!.traffic.sent).to.be.at.most((1 + repeats) * plain!.traffic.sent);
    });
  }

  it('has a separate limit for each kind of message, so that a late phase gets repeats too', async () => {
    const phases = `export default {
      start(node) {
        for (let k = 0; k < 30; k++) node.broadcast({ kind: 'early', k });
        node.broadcast({ kind: 'late' });
      },
      message(node, { kind }) { node.state[kind] = (node.state[kind] ?? 0) + 1; },
    };`;
    const experiment = withLiar(phases, { strategy: 'twins', splitForMs: 0, repeat: true });
    const { nodes } = await run<'protocol'>(experiment as never);
    expect(nodes[0]?.state).to.deep.equal({ early: 40, late: 2 });
  });

  it("isn't covered by the model checker, which says so", () => {
    const code = 'export default { start: (node) => node.broadcast(node.input), message() {} };';
    const { leftOut } = explore(withLiar(code, { strategy: 'twins', repeat: true }));
    expectMentions(leftOut.join(' '), 'faults.liars.repeat');
  });
});
