import { expect } from 'chai';
import { describe, it } from 'mocha';
import { parse } from 'yaml';
import { setYamlValue } from '../../../../pkg/web/play/yaml-edit.ts';
import { STARTERS } from '../../../../pkg/web/play/starters.ts';

const TEXT = `# What it shows.
experiment:   agreement # two blanks too many
nodes: { count: 7 }

agreement:
    f:  2   # built for so many
    rule: select
faults: {}
`;

describe('setYamlValue', () => {
  const cases: readonly (readonly [
    what: string,
    path: readonly string[],
    value: unknown,
    from: string,
    to: string,
  ])[] = [
    ['replaces a value', ['agreement', 'f'], 3, 'f:  2   #', 'f:  3   #'],
    ['replaces a value in a flow mapping', ['nodes', 'count'], 8, '{ count: 7 }', '{ count: 8 }'],
    [
      'adds a line to a section',
      ['agreement', 'epsilon'],
      0.1,
      'select\n',
      'select\n    epsilon: 0.1\n',
    ],
    [
      'adds a key to a flow mapping',
      ['nodes', 'inputs'],
      [1, 2],
      'count: 7 }',
      'count: 7, inputs: [1, 2] }',
    ],
    [
      'adds a section',
      ['network', 'loss'],
      0.5,
      'faults: {}\n',
      'faults: {}\nnetwork: { loss: 0.5 }\n',
    ],
    ['removes a line', ['agreement', 'rule'], undefined, '    rule: select\n', ''],
  ];
  for (const [what, path, value, from, to] of cases) {
    it(`${what} and preserves the rest of the text`, () => {
      expect(TEXT).to.include(from);
      expect(setYamlValue(TEXT, path, value)).to.equal(TEXT.replace(from, to));
    });
  }

  it('adds a nested key to an empty section', () => {
    const text = setYamlValue(TEXT, ['faults', 'liars', 'nodes'], 2);
    expect(parse(text)).to.deep.include({ faults: { liars: { nodes: 2 } } });
    expect(text).to.include('# built for so many');
  });

  it('sets or removes values in every starter experiment and preserves top-level comments @slow', () => {
    for (const { text } of STARTERS) {
      for (const path of [['seed'], ['nodes', 'count'], ['faults', 'liars'], ['network', 'loss']]) {
        for (const value of [7, { a: [1, 'two'] }, undefined]) {
          const changed = setYamlValue(text, path, value);
          const found = path.reduce((data, key) => data?.[key], parse(changed));
          expect(found ?? undefined, `${path.join('.')} in ${changed}`).to.deep.equal(value);
          expect(changed.match(/#.*/g)).to.include.members([...(text.match(/^#.*/gm) ?? [])]);
        }
      }
    }
  });
});
