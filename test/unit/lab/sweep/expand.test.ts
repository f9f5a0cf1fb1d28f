import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { ConfigError, type ConfigIssue } from '../../../../pkg/core/errors.ts';
import { loadConfig } from '../../../../pkg/config/load.ts';
import { expandSweep } from '../../../../pkg/lab/sweep/expand.ts';
import { expectMentions, type Mention } from '../../../support/facts.ts';
import { expectThrowsLabError } from '../../../support/experiments/refusal.ts';
import { experiment } from '../../../support/experiments/search.ts';
import { temporaryFolders } from '../../../support/temporary.ts';
import { didYouMean } from '../../../support/texts.ts';

const BASE = `
experiment: agreement
seed: 3
engine: sim
nodes: { count: 4, inputs: { uniform: { min: 0, max: 1 } } }
agreement: { model: async-crash, rule: mean, f: 1 }
`;

const sweepOf = (section: string): readonly (readonly unknown[])[] =>
  expandSweep(experiment(`${BASE}sweep: ${section}`)).cells.map(({ values }) =>
    values.map(({ value }) => value),
  );

/** Asserts that the experiment is rejected with a message that mentions `told`, and returns the validation errors. */
function issuesOf(text: string, ...told: readonly Mention[]): readonly ConfigIssue[] {
  const error = expectThrowsLabError(() => experiment(text), 'ERR_CONFIG', ...told);
  return error instanceof ConfigError ? error.issues : [];
}

describe('sweep expansion', () => {
  it('produces the Cartesian product of the lists, with the last field varying fastest', () => {
    expect(sweepOf('{ nodes.count: [4, 8], agreement.rule: [mean, select] }')).to.deep.equal([
      [4, 'mean'],
      [4, 'select'],
      [8, 'mean'],
      [8, 'select'],
    ]);
  });

  it('defaults to a step of 1 for a range of integers', () => {
    const short = '{ nodes.count: { from: 4, to: 6 } }';
    const full = '{ nodes.count: { from: 4, to: 6, step: 1 } }';
    expect(sweepOf(short)).to.deep.equal([[4], [5], [6]]);
    // Both forms must also load as the same experiment, because a sweep resumes only if its experiment is unchanged.
    expect(experiment(`${BASE}sweep: ${short}`)).to.deep.equal(experiment(`${BASE}sweep: ${full}`));
  });

  for (const [from, to] of [
    [0.1, 0.5],
    [0, 0.5],
    [0.2, 0.2],
  ]) {
    it(`rejects the range ${from} to ${to} without a step, and suggests a step that works`, () => {
      const [issue] = issuesOf(
        `${BASE}sweep: { network.loss: { from: ${from}, to: ${to} } }`,
        'network.loss',
        'step',
      );
      const [suggested = ''] = /\{from.*\}/.exec(issue?.message ?? '') ?? [];
      const values = sweepOf(`{ network.loss: ${suggested} }`);
      expect([values[0], values.at(-1)]).to.deep.equal([[from], [to]]);
    });
  }

  it('includes both ends of a range despite floating-point rounding', () => {
    expect(sweepOf('{ agreement.f: { from: 0, to: 1, step: 1 } }')).to.deep.equal([[0], [1]]);
    expect(sweepOf('{ network.loss: { from: 0, to: 0.3, step: 0.1 } }')).to.deep.equal([
      [0],
      [0.1],
      [0.2],
      [0.3],
    ]);
    expect(sweepOf('{ network.duplicate: { from: 0, to: 0.5, step: 0.2 } }')).to.have.length(3);
  });

  it('turns each combination into an experiment that has no "sweep" section', () => {
    const config = experiment(`${BASE}sweep: { nodes.count: [4, 8], repeat: 2 }`);
    const { cells } = expandSweep(config);
    expect(cells.map(({ config: { nodes } }) => nodes)).to.deep.equal([
      { count: 4, inputs: { uniform: { min: 0, max: 1 } }, ip: '127.0.0.1' },
      { count: 8, inputs: { uniform: { min: 0, max: 1 } }, ip: '127.0.0.1' },
    ]);
    for (const cell of cells) expect(cell.config).to.not.have.property('sweep');
  });

  it('accepts a list that mixes numbers and objects for one field', () => {
    const { cells } = expandSweep(
      experiment(`${BASE}sweep: { network.delayMs: [5, { mean: 3 }, { min: 0, max: 9 }] }`),
    );
    expect(cells.map(({ config }) => config.network.delayMs)).to.deep.equal([
      5,
      { mean: 3 },
      { min: 0, max: 9 },
    ]);
  });

  describe('with custom measures', () => {
    const folder = temporaryFolders();

    for (const name of ['values', 'runs', 'repeat', 'seed']) {
      it(`rejects a measure named "${name}" because it would replace a built-in field`, () => {
        const here = folder();
        const code = `export default { start() {}, measures: { ${name}: () => 1 } };`;
        writeFileSync(join(here, 'p.mjs'), code);
        const text =
          'experiment: protocol\nprotocol: { file: ./p.mjs }\nnodes: { count: 2 }\nsweep: { nodes.count: [2, 3] }';
        const config = loadConfig({ file: join(here, 'x.yaml'), text });
        expectThrowsLabError(() => expandSweep(config, here), 'ERR_PROTOCOL', name, 'rename');
      });
    }
  });

  describe("with combinations that the protocol doesn't support", () => {
    const folder = temporaryFolders();
    /** The error should mention the file, the protocol's requirement, and the values of n and f. */
    const PICKY: readonly Mention[] = ['picky.mjs', 'n > 3 * f', 3, 1];
    const sweepWith = (option: string, counts: string): ReturnType<typeof expandSweep> => {
      const here = folder();
      const code = 'export default { needs: ({ n, f }) => n > 3 * f, start() {} };';
      writeFileSync(join(here, 'picky.mjs'), code);
      const config = loadConfig({
        file: join(here, 'x.yaml'),
        text: `
experiment: protocol
nodes: { count: 4 }
protocol: { file: ./picky.mjs, f: 1 }
sweep: { nodes.count: ${counts}${option} }
`,
      });
      return expandSweep(config, here);
    };

    it('skips those combinations when skipInvalid is set', () => {
      const { cells, skipped } = sweepWith(', skipInvalid: true', '[3, 4, 5]');
      expect(cells.map(({ cell }) => cell)).to.deep.equal([1, 2]);
      expect(skipped).to.have.length(1);
      expect(skipped[0]).to.deep.include({
        cell: 0,
        values: [{ name: 'nodes.count', value: 3 }],
      });
      expectMentions(skipped[0]?.problem ?? '', ...PICKY);
    });

    it('throws if skipInvalid is off or no valid combinations remain', () => {
      const facts = ['nodes.count', ...PICKY];
      expectThrowsLabError(
        () => sweepWith('', '[4, 3]'),
        'ERR_PROTOCOL',
        ...facts,
        'sweep.skipInvalid',
      );
      const { message } = expectThrowsLabError(
        () => sweepWith(', skipInvalid: true', '[3, 2]'),
        'ERR_PROTOCOL',
        ...facts,
      );
      expect(message).to.not.include('skipInvalid');
    });
  });

  it('reports a single error when several combinations have the same problem', () => {
    const text = `${BASE}sweep: { agreement.f: [1, 2], network.delayMs: [1, 2, 3] }`;
    const { message } = expectThrowsLabError(
      () => loadConfig({ file: 'x.yaml', text }),
      'ERR_CONFIG',
      2,
    );
    expect(message.match(/With agreement\.f = 2/g)).to.have.length(1);
    expect(message).to.include('2 more');
  });

  const AGREEMENT_F = 'sweep["agreement.f"]';
  /** Each case gives the path of the invalid setting, followed by what the error must mention. */
  const refused: readonly (readonly [
    name: string,
    text: string,
    path: string,
    ...told: readonly Mention[],
  ])[] = [
    [
      'an unknown field',
      `${BASE}sweep: { nodes.cuont: [4] }`,
      'sweep',
      'nodes.cuont',
      didYouMean('count'),
    ],
    [
      'an out-of-range value',
      `${BASE}sweep: { agreement.f: [1, 9] }`,
      'sweep',
      'agreement.f',
      9,
      4,
    ],
    [
      'varying node counts with a fixed list of inputs',
      `${BASE.replace('{ uniform: { min: 0, max: 1 } }', '[1, 2, 3, 4]')}sweep: { nodes.count: [4, 8] }`,
      'sweep',
      'nodes.count',
      8,
      'nodes.inputs: {uniform: {min: 0, max: 1}}',
    ],
    [
      'a single value instead of a list',
      `${BASE}sweep: { agreement.f: 1 }`,
      AGREEMENT_F,
      '{from, to, step}',
    ],
    ['an empty list', `${BASE}sweep: { agreement.f: [] }`, AGREEMENT_F, '[]'],
    [
      'a step of 0',
      `${BASE}sweep: { agreement.f: { from: 0, to: 1, step: 0 } }`,
      `${AGREEMENT_F}.step`,
      0,
    ],
    [
      'an empty range',
      `${BASE}sweep: { agreement.f: { from: 1, to: 0, step: 1 } }`,
      AGREEMENT_F,
      'from',
      'to',
    ],
    [
      'too many combinations',
      `${BASE}sweep: { network.loss: { from: 0, to: 0.9, step: 0.001 }, nodes.count: [4, 5, 6] }`,
      'sweep',
      2703,
      2000,
    ],
    ['a list of seeds', `${BASE}sweep: { seed: [1, 2] }`, 'sweep.seed', 'sweep.repeat'],
    ['a list of experiment names', `${BASE}sweep: { name: [a, b] }`, 'sweep.name'],
    [
      'a list of values for sweep.repeat',
      `${BASE}sweep: { sweep.repeat: [3, 4] }`,
      'sweep["sweep.repeat"]',
    ],
    [
      'a list of trace levels',
      `${BASE}sweep: { trace.level: [off, full] }`,
      'sweep["trace.level"]',
    ],
    [
      'a TCP-only setting in the simulator',
      `${BASE}sweep: { security.mode: [auth, tls] }`,
      'sweep["security.mode"]',
      'engine: tcp',
    ],
    [
      'a field followed by its whole section',
      `${BASE}sweep: { nodes.count: [4, 7], nodes: [{ count: 5, inputs: [0, 1, 2, 3, 4] }] }`,
      'sweep.nodes',
      'nodes.count',
    ],
    [
      'a whole section followed by one of its fields',
      `${BASE}sweep: { agreement: [{ f: 1 }], agreement.f: [0, 1] }`,
      AGREEMENT_F,
      'agreement',
    ],
    [
      'a range with too many values',
      `${BASE}sweep: { agreement.epsilon: { from: 1, to: 5000, step: 1 } }`,
      'sweep',
      5000,
      2000,
    ],
    [
      "a seed that's too large to increment for every run",
      `${BASE.replace('seed: 3', 'seed: 9007199254740990')}sweep: { repeat: 3, agreement.f: [1] }`,
      'seed',
      '9007199254740990',
      'sweep.repeat',
      3,
    ],
    [
      'a path that treats a scalar setting as a section',
      `${BASE}sweep: { agreement.f.x: [1] }`,
      'sweep',
      'agreement.f.x',
      'agreement.f',
    ],
  ];
  for (const [name, text, path, ...told] of refused) {
    it(`rejects a sweep that has ${name}`, () => {
      const [issue] = issuesOf(text, ...told);
      expect(issue).to.include({ path, line: path === 'seed' ? 3 : 7 });
    });
  }

  it('reports at most three errors, plus a count of the rest', () => {
    const issues = issuesOf(
      `${BASE}sweep: { nodes.count: [20], agreement.f: [1, 10, 11, 12, 13, 14] }`,
    );
    expect(issues).to.have.length(3);
    expectMentions(issues.at(-1)?.message ?? '', 'agreement.f', 12, 2);
  });
});
