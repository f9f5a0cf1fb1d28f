/** Programs that are easy to misgrade, because they're only just correct or they fail only rarely. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  builtInChallengeFolders,
  hintsFor,
  loadChallenge,
} from '../../../pkg/challenge/definition.ts';
import { summarizeFailure } from '../../../pkg/challenge/failure-summary.ts';
import { judgeAttempt } from '../../../pkg/challenge/judge.ts';
import { itemAt } from '../../../pkg/core/item-at.ts';
import { longIf, quickOrLong } from '../../support/effort.ts';
import { REPO_ROOT } from '../../support/repository.ts';
import { temporaryFolders } from '../../support/temporary.ts';

const FOLDER = join(REPO_ROOT, 'test/fixtures/submissions');

async function submit(name: string, program: string, seed = 1) {
  const challenge = await loadChallenge(builtInChallengeFolders().get(name)!);
  const results = [];
  for await (const result of judgeAttempt({ challenge, program, seed })) results.push(result);
  return { challenge, ...itemAt(results, results.length - 1) };
}

describe('challenge grading', () => {
  const folder = temporaryFolders();

  for (const [name, file, verdict, behavior] of [
    ['stop', 'stop-threshold.mjs', 'pass', "uses the task's exact threshold"],
    ['stop', 'stop-adopt.mjs', 'fail', 'adopts any final value'],
    ['rumor', 'rumor-once.mjs', 'fail', 'never retries'],
  ] as const) {
    longIf(name === 'stop' && verdict === 'pass')(
      `gives a "${verdict}" verdict to a solution that ${behavior} ("${name}" challenge)`,
      async () => {
        for (const seed of quickOrLong([4711], [4711, 9000]))
          expect(await submit(name, join(FOLDER, file), seed)).to.include({ verdict });
      },
    );
  }

  it('hints that a link is cut when a solution waits for every peer to confirm a crash', async () => {
    const {
      challenge,
      world,
      check = '',
      failure,
    } = await submit('suspect', join(FOLDER, 'suspect-unanimous.mjs'));
    const summary = (await summarizeFailure(challenge, failure!.config, check))!;
    const [hint] = hintsFor(challenge, check, {
      ...summary,
      world,
      reason: summary.finding.detail,
      source: '',
    });
    expect(hint).to.include('link is cut');
  });

  const python = 'from murmuration import Node, run\nclass Mine(Node):\n  ';
  for (const [mistake, file, source, advice] of [
    [
      'a constructor that lacks the event parameter',
      'a.py',
      `${python}def __init__(self): pass\nrun(Mine)`,
      /__init__\(self, event\)/,
    ],
    [
      'a handler with too few parameters',
      'a.py',
      `${python}def start(self): pass\nrun(Mine)`,
      /start\(self, saved=None\)/,
    ],
    [
      'a type error inside a handler',
      'a.py',
      `${python}def start(self, saved): len()\nrun(Mine)`,
      /given\)\.$/,
    ],
    ['a missing call to run()', 'a.py', `${python}pass`, /never called run/],
    ['a syntax error', 'a.mjs', 'export default { a b }', /^a\.mjs:1:/],
    [
      'a "dead" event whose value isn\'t a node ID',
      'a.mjs',
      "export default { start: (node) => node.emit('dead', { id: 'n2' }) }",
      /\{"id":"n2"\}.*node ID/,
    ],
  ] as const) {
    it(`explains ${mistake}`, async () => {
      const program = join(folder(), file);
      writeFileSync(program, source);
      expect((await submit('suspect', program)).reason).to.match(advice);
    });
  }
});
