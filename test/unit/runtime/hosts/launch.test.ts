import { expect } from 'chai';
import { describe, it } from 'mocha';
import { launchCommandFor, parseLaunch } from '../../../../pkg/runtime/hosts/launch.ts';
import { expectMentions } from '../../../support/facts.ts';
import { captureLabError } from '../../../support/values.ts';

describe('a launch command', () => {
  const cases: readonly (readonly [text: string, words: readonly string[]])[] = [
    ['ssh {host}', ['ssh', '{host}']],
    ['  srun  -N1 -w {host} ', ['srun', '-N1', '-w', '{host}']],
    [`sh -c 'a "b" $c' "d 'e'" f\\ g`, ['sh', '-c', 'a "b" $c', "d 'e'", 'f g']],
    [`a "" '' "\\"\\x"`, ['a', '', '', '"\\x']],
    [`x='a b'c`, ['x=a bc']],
  ];
  for (const [text, words] of cases) {
    it(`is split into words using shell rules: ${text}`, () => {
      expect(parseLaunch(text)).to.deep.equal(words);
    });
  }

  it('is rejected when it is empty or has an unclosed quote', () => {
    for (const text of ['', '  ', "''", "ssh 'x"]) {
      const error = captureLabError(() => parseLaunch(text));
      expect(error.code, text).to.equal('ERR_LAUNCH');
      expectMentions(error.message, '--launch');
    }
  });

  it('substitutes the hostname for {host}, even within a word', () => {
    expect(launchCommandFor('me@a', ['ssh', '-l{host}', '{host}'])).to.deep.equal([
      'ssh',
      '-lme@a',
      'me@a',
    ]);
  });

  it('rejects a hostname that could be parsed as an option or as shell syntax', () => {
    for (const host of ['-oX=y', '', 'a b', 'a;b', '$(a)', 'a\nb']) {
      expect(captureLabError(() => launchCommandFor(host, ['ssh', '{host}'])).code, host).to.equal(
        'ERR_LAUNCH',
      );
    }
  });
});
