import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ConfigError } from '../../../../pkg/core/errors.ts';
import { playSceneOf } from '../../../../pkg/lab/play/scene.ts';
import { applyChoice, controlsOf, type Control } from '../../../../pkg/web/play/controls.ts';
import { STARTERS } from '../../../../pkg/web/play/starters.ts';
import { playgroundConfigOf, simulate } from '../../../../pkg/web/simulate.ts';
import { everyNth, quickOrLong } from '../../../support/effort.ts';

function crashCounterOf(text: string): Control | undefined {
  return controlsOf(playgroundConfigOf(text)).find(({ counts }) => counts === 'crash');
}

describe('the playground @slow', () => {
  for (const [row, { name, text }] of STARTERS.entries()) {
    it(`gives the expected verdict for the starter experiment "${name}"`, async () => {
      const { result } = await simulate(text);
      expect(result.verdict).to.equal(name.includes('too early') ? 'unknown' : 'pass');
    });

    everyNth(2, row)(
      `either applies each option of each control or throws a ConfigError, in the experiment "${name}"`,
      () => {
        let refused = 0;
        let done = 0;
        for (const { field, value, choices } of controlsOf(playgroundConfigOf(text))) {
          expect(choices.map((choice) => choice.value)).to.include(value);
          for (const choice of choices) {
            try {
              const controls = controlsOf(
                playgroundConfigOf(applyChoice(text, field, choice.value)),
              );
              const now = controls.find((control) => control.field === field);
              expect(now?.value ?? choice.value).to.equal(choice.value);
              done += 1;
            } catch (error) {
              expect(error).to.be.instanceOf(ConfigError);
              refused += 1;
            }
          }
        }
        expect(refused).to.be.below(done / 3);
      },
    );
  }

  for (const { name, text } of STARTERS) {
    const counter = crashCounterOf(text);
    if (counter === undefined) continue;
    it(`crashes one more node each time the crash counter is incremented in "${name}"`, async () => {
      const first = Number(counter.value) + 1;
      const last = first + quickOrLong(2, 3);
      let changed = text;
      for (let crashes = first; crashes <= last; crashes++) {
        changed = applyChoice(changed, counter.field, `${crashes}`);
        const { stage } = await simulate(changed);
        expect(stage.nodes.filter(({ dead }) => dead.length > 0)).to.have.length(crashes);
      }
      const fewerNodes = applyChoice(changed, 'nodes.count', '6');
      expect(Number(crashCounterOf(fewerNodes)?.value)).to.be.below(last);
      expect(crashCounterOf(applyChoice(changed, counter.field, '0'))?.value).to.equal('0');
    });
  }

  it('mentions only nodes that actually crashed, not those whose scheduled crash never happened', async () => {
    const text = (STARTERS[1]?.text ?? '').replace('afterSends: 9', 'afterSends: 9000');
    const { proven } = playSceneOf(playgroundConfigOf(text), await simulate(text));
    expect(proven.join(' ')).to.include('n7').and.not.include('n6');
    expect(proven.at(-1)).to.include('n > 2f');
  });

  it('can switch from each agreement algorithm to other algorithms', () => {
    const [first] = STARTERS;
    const text = first?.text ?? '';
    const models = controlsOf(playgroundConfigOf(text))[0]?.choices ?? [];
    expect(models.length).to.be.above(10);
    for (const [place, from] of models.entries()) {
      const before = applyChoice(text, 'agreement.model', from.value);
      // To save time, a quick run switches only to the next two algorithms in the list, wrapping around at the end.
      const next = [...models, ...models].slice(place + 1, place + 3);
      for (const to of quickOrLong(next, models)) {
        const after = playgroundConfigOf(applyChoice(before, 'agreement.model', to.value));
        expect(after).to.have.nested.property('agreement.model', to.value);
      }
    }
  });

  it('shows a failure when there is one more Byzantine node than the algorithm tolerates', async () => {
    const text = applyChoice(STARTERS[0]?.text ?? '', 'faults.liars.nodes', '3');
    const { result } = await simulate(text);
    expect(result.verdict).to.equal('fail');
  });
});
