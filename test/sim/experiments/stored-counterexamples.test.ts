/**
 * Counterexamples written by a released version must still replay. Commit eb9459ec wrote every `counterexample.txt` in
 * `test/fixtures/stored/counterexamples`, and together they contain every phrase in `STORED_EVENTS`. If a test here
 * fails, restore the phrase instead of regenerating the file.
 *
 * Most files are the plain output of `explore`, with two exceptions:
 *
 * - The shortest agreement counterexample has no crash. For `agreement-crash-*`, the checker was given the crash as
 *   the first step to replay, and found the remaining steps itself.
 * - The built-in gossip and broadcast protocols are correct. To make them fail, their nodes were patched to ignore n1,
 *   and the tests apply the same patch.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { GossipProcess } from '../../../pkg/algorithms/gossip/node/gossip-node.ts';
import type { Process } from '../../../pkg/core/process.ts';
import type { Explored } from '../../../pkg/lab/index.ts';
import { LoadedNode } from '../../../pkg/maelstrom/glomers/load/loaded-node.ts';
import { expectMentions } from '../../support/facts.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { REPO_ROOT } from '../../support/repository.ts';

const FOLDER = join(REPO_ROOT, 'test/fixtures/stored/counterexamples');

/** The check that each counterexample violates. */
const CHECKS: Readonly<Record<string, string>> = {
  agreement: 'contraction',
  'agreement-crash-0': 'epsilon-agreement',
  'agreement-crash-1': 'contraction',
  'agreement-crash-2': 'contraction',
  'all-lost': 'heard',
  crash: 'not alone',
  'crash-after-answer': 'told',
  'crash-after-decide': 'told',
  'crash-after-emit': 'told',
  'crash-after-request': 'told',
  'crash-after-send': 'both or neither',
  draws: 'lucky',
  duplicate: 'once',
  'missed-request': 'no gap',
  notices: 'stable',
  'one-lost': 'heard',
  requests: 'never flushed',
  'restart-after-save': 'not torn',
};

async function expectSameFailure(name: string, check: string): Promise<void> {
  const cwd = join(FOLDER, name);
  const path = readFileSync(join(cwd, 'counterexample.txt'), 'utf8')
    .split(/\r?\n/)
    .filter((line) => line !== '' && !line.startsWith('#'));
  const args = ['--config', 'config.yaml', '--replay', 'counterexample.txt', '--json'];
  const { code, stdout, stderr } = await call('explore', args, { cwd });
  expect(code, stdout + stderr).to.equal(1);
  const { verdict, violation }: Explored = JSON.parse(stdout);
  expect({ verdict, path: violation?.path }).to.deep.equal({ verdict: 'fail', path });
  expectMentions(violation?.text ?? '', check);
}

/** Runs a task while nodes with this prototype ignore all messages from n1. */
async function ignoringN1<M>(
  prototype: Pick<Process<M>, 'step'>,
  task: () => Promise<void>,
): Promise<void> {
  const { step } = prototype;
  prototype.step = function patched(event, now) {
    return event.kind === 'message' && event.from === 'n1' ? [] : step.call(this, event, now);
  };
  try {
    await task();
  } finally {
    prototype.step = step;
  }
}

describe('a counterexample from a released version', () => {
  for (const [name, check] of Object.entries(CHECKS))
    it(`replays to the same failure: ${name}`, () => expectSameFailure(name, check));

  it('replays to the same failure: gossip', () =>
    ignoringN1(GossipProcess.prototype, () => expectSameFailure('gossip', 'coverage')));

  it('replays to the same failure: broadcast', () =>
    ignoringN1(LoadedNode.prototype, () => expectSameFailure('broadcast', 'nothing-lost')));

  it('always has a test in this file', () => {
    expect(readdirSync(FOLDER)).to.have.members([...Object.keys(CHECKS), 'gossip', 'broadcast']);
  });
});
