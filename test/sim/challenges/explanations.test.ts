/** Feedback on a wrong solution: the shrunk run must show the mistake, and the first hint must point to it. */
import { join } from 'node:path';
import { expect } from 'chai';
import { describe } from 'mocha';
import { builtInChallengeFolders } from '../../../pkg/challenge/definition.ts';
import { longIf } from '../../support/effort.ts';
import { call } from '../../support/processes/tcp-run-command.ts';
import { temporaryFolders } from '../../support/temporary.ts';

describe('the explanation of a wrong solution', () => {
  const folder = temporaryFolders();

  for (const [name, file, shown, hint] of [
    ['hello', '../start', /No node called decide/, /\w/],
    ['hello', 'halves', /gets .*; decides/, /equal weight/],
    ['hello', 'divides-by-peers', /decides/, /what did it divide the sum by/],
    ['hello', 'too-early', /decides/, /How many numbers/],
    [
      'crash',
      'gives-up',
      /Messages between n\d and the others take about \d+/,
      /when a timer fired/,
    ],
    ['rounds', 'rounds-decision', /decides/, /round its value/],
    ['liar', 'sorts-as-text', /n\d \(Byzantine\)/, /as strings/],
    ['stop', 'untrimmed', /decides[^]*decides/, /stopped early/],
    ['stop', 'rounds-down', /decides/, /How many rounds/],
    ['liar', 'counts-twice', /n\d \(Byzantine\)/, /from the Byzantine node twice/],
    ['suspect', 'never-heard', /didn't declare it dead/, /before it sent anything/],
    ['rumor', 'asks-all', /gets \{want true\}.*sends \{text/, /already has it/],
    ['suspect', 'too-patient', /only after 1\d\d\d ms[^]*reports dead/, /too late/],
  ] as const) {
    longIf(/counts-twice|divides-by-peers|too-early|sorts-as-text|untrimmed/.test(file))(
      `shows the mistake and gives a relevant first hint for ${name}/${file}`,
      async () => {
        const program = join(builtInChallengeFolders().get(name) ?? '', 'wrong', `${file}.mjs`);
        const args = ['challenge', name, program, '--seed', '1'];
        const { code, stdout } = await call('murmuration', args, { cwd: folder() });
        const [story = '', first = ''] = stdout.split('Hint:');
        expect(code, stdout).to.equal(1);
        expect(story).to.match(shown).and.not.include('protocol.forMs');
        expect(first.replaceAll('\n', ' ')).to.match(hint);
      },
    );
  }
});
