import { expect } from 'chai';
import { describe, it } from 'mocha';
import { PlainLines } from '../../../../../pkg/kinds/agreement/view/view.ts';
import type { RunEvent } from '../../../../../pkg/experiment/run-event.ts';
import { agreementConfig, SMALL } from '../../../../support/experiments/config.ts';
import { expectMentions } from '../../../../support/facts.ts';
import {
  ending,
  expectLines,
  record,
  round,
  startUp,
} from '../../../../support/experiments/run-events.ts';
import { PROGRESS } from '../../../../support/texts.ts';

function lines(events: readonly RunEvent[], ...sets: string[]): string[] {
  const config = agreementConfig({ file: 'x.yaml', text: SMALL, overrides: { sets } });
  const plain = new PlainLines(config, 7);
  return events.flatMap((event) => plain.observe(event));
}

describe('PlainLines', () => {
  it('describes the experiment in one line', () => {
    const plain = new PlainLines(agreementConfig({ file: 'x.yaml', text: SMALL }), 7);
    expectMentions(plain.description, 3, 'async-crash', 'select', 1, 0.001, 7);
    expect(plain.description).to.not.include('\n');
  });

  it('reports each step of a run once', () => {
    const told = lines([
      ...startUp(3),
      ...round(0, { n1: 1, n2: 2 }),
      ...record('n2', 'crash', { afterSends: 4 }),
      ...round(1, { n1: 2 }),
      ...round(0, { n3: 3 }),
      ...record('master', 'gone', { id: 'n2', planned: true, cause: 'SIGKILL' }),
      ...round(1, { n3: 2 }),
      ...record('master', 'stop', { round: 1 }),
      ...record('n1', 'decide', { round: 1, value: 2 }),
      ending('all is said'),
    ]);
    expectLines(
      told,
      ['127.0.0.1:7000', 3],
      [3],
      PROGRESS.running,
      ['n2', 4],
      [0, 2, 3],
      [1, 2],
      [1, 'converged'],
      ['all is said'],
    );
    expect(told[0]).to.match(PROGRESS.listening);
    expect(told[4]).to.match(PROGRESS.round(0));
    expect(told[7]).to.match(PROGRESS.ending);
  });

  it('reports a round as soon as every node has reached it, crashed, or decided', () => {
    const told = lines([
      ...round(0, { n1: 1, n2: 2, n3: 3 }),
      ...round(1, { n1: 1, n3: 3 }),
      ...record('master', 'gone', { id: 'n2', planned: false, cause: 'x' }),
      ...record('n1', 'decide', { round: 1, value: 1 }),
      ...round(2, { n3: 2 }),
    ]);
    expectLines(told, [0, 2, 3], ['n2', 'x'], [1, 2], [2, 1]);
  });

  it('prints the reason that the run ended on one line, even if it contains line breaks', () => {
    expectLines(lines([ending('n1 said: {\n  "a": 1\n}')]), ['n1 said: { "a": 1 }']);
  });

  it('prints "1 node" instead of "1 nodes" for a one-node cluster', () => {
    const alone = ['nodes={count: 1, inputs: [1]}', 'agreement.f=0'];
    const told = lines(startUp(1), ...alone).slice(0, 3);
    expectLines(told, PROGRESS.listening, /^1 node joined/, PROGRESS.running);
    expect(told.join('\n')).to.not.include('1 nodes');
  });
});
