import { expect } from 'chai';
import { describe, it } from 'mocha';
import { parseYaml } from '../../../pkg/config/yaml-source.ts';
import { expectConfigRejected, SMALL, type Issue } from '../../support/experiments/config.ts';

const TEXTS: readonly { name: string; text: string; want: readonly Issue[] }[] = [
  {
    name: 'rejects a file that contains only a comment',
    text: '# only a comment\n',
    want: [['', 'experiment', 'nodes']],
  },
  {
    name: 'rejects a top-level list',
    text: '- 1\n',
    want: [['', 'experiment', 'nodes']],
  },
  {
    name: 'rejects a duplicate key',
    text: `${SMALL}agreement: {f: 2}\n`,
    want: [['7:1', 'agreement']],
  },
  {
    name: 'rejects tab indentation',
    text: SMALL.replace('  f: 1', '\tf: 1'),
    want: [['6:1']],
  },
  {
    name: 'reports the line with the tab, not the correctly indented line below it',
    text: SMALL.replace('  count: 3', '\tcount: 3'),
    want: [['3:1', 'tab']],
  },
  {
    name: 'rejects a file with two documents',
    text: `${SMALL}---\nseed: 1\n`,
    want: [['7:1']],
  },
  {
    name: 'rejects an unclosed bracket',
    text: SMALL.replace('3]', '3'),
    want: [['5:1']],
  },
  {
    name: 'rejects an unknown tag',
    text: SMALL.replace('f: 1', 'f: !big 1'),
    want: [['6:6', '!big']],
  },
  {
    name: 'rejects an alias with no anchor',
    text: SMALL.replace('f: 1', 'f: *many'),
    want: [['6:6', 'many']],
  },
  {
    name: 'rejects an alias inside its own anchor',
    text: 'seed: &s [*s]\n',
    want: [['1:1']],
  },
  {
    name: 'rejects aliases that expand exponentially',
    text: [
      'a: &a [1,1]',
      'b: &b [*a,*a,*a,*a,*a]',
      'c: &c [*b,*b,*b,*b,*b]',
      'd: &d [*c,*c,*c,*c,*c]',
      'e: &e [*d,*d,*d,*d,*d]',
      'f: &f [*e,*e,*e,*e,*e]',
      'g: [*f,*f,*f,*f,*f]',
    ].join('\n'),
    want: [['7:1']],
  },
];

describe('YAML parsing in loadConfig', () => {
  for (const { name, text, want } of TEXTS) {
    it(name, () => expectConfigRejected(text, want));
  }
});

describe('parseYaml with anchors and block scalars', () => {
  it("applies a merge key, and gives the mapping's own keys precedence", () => {
    expect(parseYaml('a: &a {x: 1, y: 2}\nb: {y: 3, <<: *a}')).to.deep.include({
      value: { a: { x: 1, y: 2 }, b: { x: 1, y: 3 } },
    });
  });

  for (const start of ['a: &slow\n  b: 5\n  c: 6', 'a: |\n  b:5\n    c']) {
    it(`reports the correct line for an error that follows ${JSON.stringify(start)}`, () => {
      for (const end of ['d: 1\nd: 2', 'd: 1\ne: @'])
        expect(parseYaml(`${start}\n${end}`)).to.have.nested.property('0.line', 5);
    });
  }
});
