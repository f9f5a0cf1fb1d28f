/** Negative controls are experiments that must fail. Simulation testing must find, shrink, and explain each failure. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { outsideModel } from '../../../pkg/kinds/agreement/rules/registry.ts';
import { nodeCount } from '../../../pkg/experiment/schema/nodes.ts';
import { shrunkFile } from '../../../pkg/lab/search/shrunk-file.ts';
import { simRunner } from '../../../pkg/lab/search/trial.ts';
import { long, quickOrLong } from '../../support/effort.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { findShrunkFailure } from '../../support/experiments/search.ts';
import { agreementConfig } from '../../support/experiments/config.ts';

interface Control {
  readonly file: string;
  readonly check: string;
  /** Marks a control that's slow to shrink and similar to another one in this list. */
  readonly slow?: true;
  /** The expected shrunk case, which is the minimal counterexample from theory. */
  readonly want: { readonly n: number; readonly f: number; readonly inputs: readonly number[] };
  /** Details that the explanation must mention: the nodes, their values or decisions, and the round. */
  readonly tells: readonly Mention[];
}

const CONTROLS: readonly Control[] = [
  {
    file: 'async-crash-split',
    check: 'epsilon-agreement',
    want: { n: 2, f: 1, inputs: [0, 1] },
    tells: ['n1', 0, 'n2', 1, 0.5],
  },
  {
    file: 'async-crash-half',
    check: 'termination',
    want: { n: 2, f: 1, inputs: [0, 1] },
    tells: ['n1', 0, 'n2', 1, 3],
  },
  {
    file: 'sync-byzantine-third',
    check: 'termination',
    want: { n: 3, f: 1, inputs: [0, 1, 0] },
    tells: ['n1', 0, 'n2', 1, 3],
  },
  {
    file: 'median',
    slow: true,
    check: 'termination',
    want: { n: 5, f: 1, inputs: [0, 0, 1, 1, 0] },
    tells: ['n1', 0, 'n4', 1, 3],
  },
  {
    file: 'chord',
    slow: true,
    check: 'epsilon-agreement',
    want: { n: 7, f: 2, inputs: [0, 0, 1, 0, 1, 0, 0] },
    tells: ['n4', 0, 'n5', 1, 50],
  },
  {
    file: 'two-cliques',
    check: 'epsilon-agreement',
    want: { n: 4, f: 1, inputs: [0, 0, 0, 1] },
    tells: ['n1', 0, 'n4', 1, 50],
  },
];

describe('negative controls', () => {
  for (const { file, check, want, tells, slow } of CONTROLS) {
    const declare = slow === true ? long : it;
    declare(
      `fail, shrink to the minimal counterexample, and come with an explanation (${file})`,
      async () => {
        const config = agreementConfig({ file: `examples/controls/${file}.yaml` });
        const counterexample = await findShrunkFailure({ config, check });
        expect(counterexample?.check).to.equal(check);
        if (counterexample === undefined) return;
        expectMentions(counterexample.sentence, ...tells);
        const text = shrunkFile(counterexample, 'shrunk.yaml');
        const shrunk = agreementConfig({ file: 'shrunk.yaml', text });
        expect({
          n: nodeCount(shrunk),
          f: shrunk.agreement.f,
          inputs: 'count' in shrunk.nodes ? shrunk.nodes.inputs : undefined,
        }).to.deep.equal(want);
        expect(text.replaceAll('\n# ', ' ')).to.match(
          new RegExp(`(?:with|uses) seed ${shrunk.seed}\\b`),
        );
        const again = await simRunner(false)(shrunk, shrunk.seed ?? 0);
        const finding = again.judgement.checks.find(({ name }) => name === check);
        expect(finding?.verdict, text).to.equal('fail');
      },
    );
  }

  it('are labeled with the resilience bound that they violate', () => {
    const bounds: readonly (readonly [string, ...Mention[]])[] = [
      ['chord', 'agreement.topology', 2, '{n1, n2}'],
      ['two-cliques', 'agreement.topology', 1, '{n1}'],
      ['async-crash-half', 'agreement.f', 'n > 2f', 'async-crash'],
      ['async-crash-split', 'agreement.f', 'n > 3f', 'async-crash', 'local'],
    ];
    for (const [file, ...facts] of bounds) {
      const config = agreementConfig({ file: `examples/controls/${file}.yaml` });
      expectMentions(outsideModel(config) ?? '', ...facts);
    }
  });

  it("pass once their size, rule, or topology satisfies the algorithm's assumptions", async () => {
    const mended: readonly (readonly [string, readonly string[]])[] = [
      ['sync-byzantine-third', ['nodes.count=7', 'agreement.outsideModel=refuse']],
      ['median', ['agreement.rule=midpoint']],
      ['chord', ['agreement.topology=complete', 'agreement.stop=master']],
      ['two-cliques', ['agreement.topology=complete', 'agreement.stop=master']],
      [
        'async-crash-half',
        ['agreement.f=1', 'agreement.outsideModel=refuse', 'agreement.maxRounds=100'],
      ],
      [
        'async-crash-split',
        ['agreement.f=1', 'agreement.outsideModel=refuse', 'agreement.maxRounds=100'],
      ],
    ];
    for (const [file, sets] of mended) {
      const path = `examples/controls/${file}.yaml`;
      const config = agreementConfig({ file: path, overrides: { sets } });
      expect(await findShrunkFailure({ config, runs: quickOrLong(10, 100) }), file).to.equal(
        undefined,
      );
    }
  });
});
