/** A test can let nodes join, in both engines, and its stored run repeats that. */
import { readFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { run as runLab, type During } from '../../../pkg/lab/index.ts';
import { ENGINES, errorOf, expectPass, runIn } from '../../support/experiments/during.ts';
import { long, longIf } from '../../support/effort.ts';
import { expectMentions } from '../../support/facts.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const EXPERIMENT = {
  experiment: 'protocol',
  nodes: { count: 6 },
  protocol: {
    file: joinPath(REPO_ROOT, 'test/fixtures/joins/learner.mjs'),
    settleMs: 200,
    settings: { bug: 'none' },
  },
  faults: {
    schedule: [
      { fault: 'join', nodes: 3 },
      { fault: 'delay', ms: 1, atMs: 0, forMs: 50 },
    ],
  },
};

const addTwo: During = async ({ request, nodes, join, inject, restart, heal }) => {
  await request('n1', 'write', { key: 'x', value: 1 });
  expect((await nodes.status.get('state')).values).to.have.keys('n1', 'n2', 'n3');
  await join('n5');
  expect(await request('n5', 'read', { key: 'x' })).to.equal(1);
  await inject({ fault: 'join', nodes: ['n4'] });
  await restart('n2');
  await heal();
  expect((await nodes.status.get('state')).values).to.have.keys('n1', 'n2', 'n3', 'n4', 'n5');
};

const misuse: During = async ({ request, join, crash, pause, inject }) => {
  for (const call of [() => request('n4', 'read'), () => crash('n4'), () => pause('n4')])
    expectMentions((await errorOf(call())).message, "n4 hasn't joined yet");
  expectMentions((await errorOf(join('n1'))).message, "n1 isn't waiting to join");
  const undo = await inject({ fault: 'join', nodes: ['n4'] });
  expectMentions((await errorOf(join('n4'))).message, "n4 isn't waiting to join");
  expectMentions((await errorOf(undo())).message, 'crash it');
};

const failEarly: During = async ({ join }) => {
  await join('n4');
  expect.fail('mine');
};

const recordsIn = (out: string) =>
  readFileSync(joinPath(out, 'trace.jsonl'), 'utf8').split('\n').slice(1);

for (const engine of ENGINES)
  describe(`cluster.join (${engine})`, () => {
    const [run, simulate, folder] = [runIn(engine), runIn('sim'), temporaryFolders()];

    it('starts nodes one at a time, and the rest when the callback returns', async () => {
      const [out, again] = [joinPath(folder(), 'run'), joinPath(folder(), 'again')];
      const result = await run(EXPERIMENT, { during: addTwo, out });
      expectPass(result);
      const joins = result.config.faults.schedule.filter(({ fault }) => fault === 'join');
      expect(joins.map(({ nodes }) => nodes)).to.deep.equal([['n5'], ['n4'], ['n6']]);
      expect(result.exercised!.faults.join).to.deep.equal({ planned: 3, began: 3, effective: 3 });
      expectPass(await simulate(joinPath(out, 'config.yaml'), { out: again }));
      if (engine === 'sim') expect(recordsIn(again)).to.deep.equal(recordsIn(out));
    });

    longIf(engine === 'tcp')("refuses what an absent node can't do", async () => {
      expectPass(await run(EXPERIMENT, { during: misuse }));
    });

    longIf(engine === 'tcp')(
      'leaves a stored run that works even if the test failed first',
      async () => {
        const out = joinPath(folder(), 'run');
        expect(await errorOf(run(EXPERIMENT, { during: failEarly, out }))).to.include({
          message: 'mine',
        });
        expectPass(await simulate(joinPath(out, 'config.yaml')));
      },
    );
  });

const fixture = (name: string) => joinPath(REPO_ROOT, 'test/fixtures/joins', name);

describe('gossip with newcomers over TCP', () => {
  long('lets a custom protocol reply to a newcomer', async () => {
    const set = {
      'nodes.count': 4,
      'faults.random.joins': 2,
      forMs: null,
      'gossip.settleMs': 1500,
    };
    const { checks } = await runLab(fixture('pull.yaml'), { engine: 'tcp', set });
    expect(checks.find(({ name }) => name === 'no-errors')).to.include({ verdict: 'pass' });
  });

  it('has newcomers start the rumors once the founders have left', async () => {
    const schedule = [
      { fault: 'join', nodes: ['n3', 'n4'], atMs: 10 },
      { fault: 'crash', nodes: ['n1', 'n2'], atMs: 900 },
    ];
    const gossip = { mode: 'spec', messages: { count: 4, perSecond: 0.9 } };
    const set = { 'nodes.count': 4, gossip, faults: { schedule } };
    const { nodes } = await runLab<'gossip'>(fixture('open.yaml'), { engine: 'tcp', set });
    expect(nodes[2]!.published + nodes[3]!.published).to.equal(3);
  });
});
