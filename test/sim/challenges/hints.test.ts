/**
 * A hint must describe only what happened in the shrunk failing run, so it can't mention a fault that shrinking
 * removed.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  builtInChallengeFolders,
  hintsFor,
  loadChallenge,
} from '../../../pkg/challenge/definition.ts';
import { judgeAttempt } from '../../../pkg/challenge/judge.ts';
import { summarizeFailure } from '../../../pkg/challenge/failure-summary.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const CASES = [
  { name: 'crash', what: "doesn't blame a timer or slow node when a message triggered the decision", world: 'one node is very slow', from: '- node.f', to: '- node.f - 1', says: /How many numbers/, omits: /slow node|timeout/ },
  { name: 'crash', what: "doesn't mention sorting when sort() appears only in a comment", world: 'no node fails', from: /- node\.f(.*)/, to: '- node.f - 1$1 // heard.sort()', says: /How many numbers/, omits: /sort/ },
  { name: 'rounds', what: "doesn't mention a crash that shrinking removed", world: 'one node dies while it sends', from: 'node.decide(state.value);', to: 'return;', says: /waiting for/, omits: /node crashed|are ahead/ },
  { name: 'liar', what: "doesn't mention a duplicate message that shrinking removed", world: 'inputs differ, and some messages arrive twice', from: '.slice(f, values.length - f)', to: '', says: /could be false/, omits: /same (?:lie|message)/ },
  { name: 'liar', what: "doesn't mention forged values when no node is Byzantine", world: 'one node dies while it sends', from: '/ left.length', to: '/ values.length', says: /Which numbers went into/, omits: /be false/ },
  { name: 'liar', what: 'points out that node.state.value is missing', world: 'the liar stands between two camps', from: /\bvalue\b/g, to: 'mine', says: /node\.state\.value/, omits: /be false/ },
  { name: 'stop', what: 'does not assume that a node has decided', world: 'the inputs are 0.03 apart', from: 'node.decide(state.value);', to: 'return;', says: /its last round/, omits: /Some nodes decided/ },
  { name: 'rumor', what: 'does not blame the network for a wrong decision', world: 'one message in ten is lost', from: 'node.decide(text)', to: "node.decide('done')", says: /call decide/, omits: /arrive|reach/ },
]; // prettier-ignore

describe('a challenge hint', () => {
  const folder = temporaryFolders();

  for (const { name, what, world, from, to, says, omits } of CASES) {
    it(`${what} ("${name}" challenge)`, async () => {
      const whole = await loadChallenge(builtInChallengeFolders().get(name)!);
      const challenge = { ...whole, worlds: { [world]: whole.worlds[world]! } };
      const source = readFileSync(join(whole.folder, 'solution.mjs'), 'utf8').replace(from, to);
      const program = join(folder(), 'mine.mjs');
      writeFileSync(program, source);
      let result;
      for await (result of judgeAttempt({ challenge, program, seed: 1 }));
      const { check = '', failure, reason } = result ?? {};
      expect(failure, reason).not.to.equal(undefined);
      const { finding, nodes, faults } = (await summarizeFailure(
        challenge,
        failure!.config,
        check,
      ))!;
      const hints = hintsFor(challenge, check, {
        world,
        reason: finding.detail,
        source,
        nodes,
        faults,
      });
      expect(hints.join(' '), finding.detail).to.match(says).and.not.match(omits);
    });
  }
});
