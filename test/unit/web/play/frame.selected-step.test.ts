/** Tests that the playground's pictures and sentences describe the selected step and the run. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { playSceneOf } from '../../../../pkg/lab/play/scene.ts';
import { formatValueLabel } from '../../../../pkg/lab/play/value-label.ts';
import { applyChoice, controlsOf } from '../../../../pkg/web/play/controls.ts';
import { graphDrawing } from '../../../../pkg/web/play/graph-drawing.ts';
import { graphStageOf } from '../../../../pkg/web/play/graph-stage.ts';
import { ringDrawing } from '../../../../pkg/web/play/ring-drawing.ts';
import { STARTERS } from '../../../../pkg/web/play/starters.ts';
import { setYamlValue } from '../../../../pkg/web/play/yaml-edit.ts';
import { playgroundConfigOf, simulate } from '../../../../pkg/web/simulate.ts';

const starter = (name: string): string => STARTERS.find((one) => one.name.includes(name))!.text;
const BYZANTINE = starter('Byzantine');

const TIMINGS = [
  ['different', (text: string) => text],
  ['equal', (text: string) => setYamlValue(text, ['network'], { delayMs: 5, latencyMs: 0 })],
] as const;

describe("the playground's selected step", () => {
  for (const [times, change] of TIMINGS) {
    it(`is shown on the ring if steps have ${times} times`, async () => {
      const { stage, steps, messages } = await simulate(change(BYZANTINE));
      const values = new Map(['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => [id, '']));
      let [sent, received] = [0, 0];
      for (const { atMs, node, state, did, event } of steps.kept) {
        if (state !== undefined && values.has(node))
          values.set(node, formatValueLabel(JSON.parse(state).value, stage.apart));
        const { body } = ringDrawing(stage, undefined, 400, { atMs, minVisibleMs: 1 });
        const labels = body
          .split('\n')
          .map((line) => /font-weight[^>]*>([^<]*)/.exec(line)?.[1] ?? '');
        expect(labels.slice(0, 5), `at ${atMs}`).to.deep.equal([...values.values()]);
        received += Number(event.startsWith('value from'));
        const { sentMs, receivedMs } = messages!.messages;
        expect(receivedMs.filter((ms) => ms !== null && ms <= atMs)).to.have.length(received);
        const now = sentMs.filter((ms) => ms <= atMs).length;
        if (values.has(node))
          expect(now > sent).to.equal(did.some((line) => line.startsWith('send')));
        sent = now;
      }
    });

    it(`is shown on a graph if steps have ${times} times`, async () => {
      const text = change(applyChoice(starter('grid'), 'nodes.count', '9'));
      const run = await simulate(text);
      const graph = graphStageOf(playgroundConfigOf(text), 1, run)!;
      const done: string[] = [];
      for (const { atMs, did } of run.steps.kept) {
        done.push(...did);
        const { body } = graphDrawing(run.stage, graph, undefined, 400, { atMs, minVisibleMs: 1 });
        const drawn = [/: not reached/g, /: stopped/g].map((word) => body.match(word)?.length ?? 0);
        const [reached = 0, stopped] = [/^emit (publish|deliver)/, /^emit stopped/].map(
          (word) => done.filter((line) => word.test(line)).length,
        );
        expect(drawn).to.deep.equal([9 - reached, stopped]);
      }
    });
  }

  it("can be the step that left the previous round's range, and the check says why", async () => {
    const { result, steps, violation } = await simulate(applyChoice(BYZANTINE, 'agreement.f', '1'));
    const { detail } = result.checks.find(({ name }) => name === 'validity')!;
    expect(detail).to.match(/round 7, n1 .* honest values in round 6 .* 2 faulty nodes.* budget/);
    const { node, did } = steps.kept[violation!.index]!;
    expect(`${node} ${did.join()}`).to.match(/^n1 .*emit round \(round: 7/);
  });
});

describe("the playground's wording", () => {
  it("doesn't call a node Byzantine if it only omits messages", async () => {
    const text = applyChoice(BYZANTINE, 'agreement.model', 'sync-omission');
    const config = playgroundConfigOf(text);
    const { stage, messages, proven } = playSceneOf(config, await simulate(text));
    const { body } = ringDrawing(stage, messages, 400, { atMs: 1, minVisibleMs: 1 });
    expect([body, ...proven, ...controlsOf(config).map(({ name }) => name)].join()).to.not.include(
      'Byz',
    );
    expect(proven.join()).to.include('n6 and n7');
  });

  it('shows the default fan-out as a formula', () => {
    const config = playgroundConfigOf(
      setYamlValue(starter('Rumor'), ['gossip', 'fanOut'], undefined),
    );
    const { choices } = controlsOf(config).find(({ name }) => name === 'Fan-out')!;
    expect(choices[0]?.text).to.equal('ln n + 3');
  });

  it("doesn't repeat itself in the headline of averaging that stops too early @slow", async () => {
    const { page } = await simulate(starter('too early'));
    expect(page.summary.match(/never decided|within/g)).to.have.length(2);
    expect(page.summary).to.match(/^14 of 25 .* 11 never decided.*tolerance/);
  });
});
