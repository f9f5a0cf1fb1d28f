/**
 * Reference solutions pass, each wrong solution fails the check named in its source, and every starter program fails.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  loadChallenge,
  builtInChallengeFolders,
  starterFileOf,
} from '../../../pkg/challenge/definition.ts';
import { judgeAttempt, type ScenarioResult } from '../../../pkg/challenge/judge.ts';
import { teachingMarkdown } from '../../docs/challenges.ts';
import { everyNth, longIf, quickOrLong } from '../../support/effort.ts';
import { read } from '../../support/repository.ts';

async function lastWorld(folder: string, program: string, runs: number): Promise<ScenarioResult> {
  const challenge = { ...(await loadChallenge(folder)), runs };
  const results: ScenarioResult[] = [];
  for await (const result of judgeAttempt({ challenge, program, seed: 1 })) results.push(result);
  return results.at(-1)!;
}

for (const [name, folder] of builtInChallengeFolders()) {
  describe(`the "${name}" challenge`, () => {
    for (const [ending, runs] of [
      ['.mjs', quickOrLong(2, 200)],
      ['.py', quickOrLong(1, 120)],
    ] as const) {
      longIf(ending === '.py' && name !== 'hello')(`is solved by solution${ending}`, async () => {
        const { verdict, reason } = await lastWorld(
          folder,
          join(folder, `solution${ending}`),
          runs,
        );
        expect(verdict, reason).to.equal('pass');
      });

      longIf(ending === '.py' && name !== 'hello')(
        `has a ${ending} starter program that fails a check, and provides hints for that check`,
        async () => {
          const challenge = await loadChallenge(folder);
          const { verdict, check, reason } = await lastWorld(
            folder,
            starterFileOf(challenge, ending),
            20,
          );
          expect(verdict, reason).to.equal('fail');
          expect(Object.keys(challenge.hints), reason).to.include(check);
        },
      );
    }

    for (const [row, file] of readdirSync(join(folder, 'wrong')).entries()) {
      everyNth(4, file === 'counts-twice.mjs' ? 1 : row)(
        `rejects the solution wrong/${file} with the expected failed check`,
        async () => {
          const program = join(folder, 'wrong', file);
          const [, check] = /Breaks: (.*)/.exec(readFileSync(program, 'utf8'))!;
          const result = await lastWorld(folder, program, 60);
          expect(result, result.reason).to.include({ verdict: 'fail', check });
        },
      );
    }
  });
}

describe('docs/guides/teaching.md', () => {
  it('matches the output of "npm run docs"', async () => {
    const page = read('docs/guides/teaching.md');
    expect(await teachingMarkdown(page)).to.equal(page);
  });
});
