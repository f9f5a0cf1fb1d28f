import { expect } from 'chai';
import { describe, it } from 'mocha';
import { parseYaml } from '../../../pkg/config/yaml-source.ts';
import { expectRefused, SMALL, type Issue } from '../../support/experiments/config.ts';

const TEXTS: readonly { name: string; text: string; want: readonly Issue[] }[] = [
  {
    name: 'nothing',
    text: '# only a comment\n',
    want: [['', 'experiment', 'nodes']],
  },
  {
    name: 'a list',
    text: '- 1\n',
    want: [['', 'experiment', 'nodes']],
  },
  {
    name: 'a key that stands twice',
    text: `${SMALL}agreement: {f: 2}\n`,
    want: [['7:1', 'agreement']],
  },
  {
    name: 'a tab',
    text: SMALL.replace('  f: 1', '\tf: 1'),
    want: [['6:1']],
  },
  {
    name: 'a tab above a line that is indented correctly',
    text: SMALL.replace('  count: 3', '\tcount: 3'),
    want: [['3:1', 'tab']],
  },
  {
    name: 'two documents',
    text: `${SMALL}---\nseed: 1\n`,
    want: [['7:1']],
  },
  {
    name: 'an open bracket',
    text: SMALL.replace('3]', '3'),
    want: [['5:1']],
  },
  {
    name: 'a tag',
    text: SMALL.replace('f: 1', 'f: !big 1'),
    want: [['6:6', '!big']],
  },
  {
    name: 'an alias of nothing',
    text: SMALL.replace('f: 1', 'f: *many'),
    want: [['6:6', 'many']],
  },
  {
    name: 'an alias inside its own anchor',
    text: 'seed: &s [*s]\n',
    want: [['1:1']],
  },
  {
    name: 'aliases that multiply',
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

describe('loadConfig refuses texts that are not one YAML mapping:', () => {
  for (const { name, text, want } of TEXTS) {
    it(name, () => expectRefused(text, want));
  }
});

describe('anchors and block text', () => {
  it('merges a mapping into another, whose own keys win', () => {
    expect(parseYaml('a: &a {x: 1, y: 2}\nb: {y: 3, <<: *a}')).to.deep.include({
      value: { a: { x: 1, y: 2 }, b: { x: 1, y: 3 } },
    });
  });

  for (const start of ['a: &slow\n  b: 5\n  c: 6', 'a: |\n  b:5\n    c']) {
    it(`reports the real mistake after ${JSON.stringify(start)}`, () => {
      for (const end of ['d: 1\nd: 2', 'd: 1\ne: @'])
        expect(parseYaml(`${start}\n${end}`)).to.have.nested.property('0.line', 5);
    });
  }
});
