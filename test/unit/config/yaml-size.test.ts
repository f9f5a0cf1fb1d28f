import { expect } from 'chai';
import { YAML_ENTRIES_MAX, yamlSizeIssue } from '../../../pkg/config/yaml-size.ts';
import { expectMentions } from '../../support/facts.ts';

const list = (length: number) => `a: 1\nb: [${Array(length).fill(1).join()}]\n`;

describe('yamlSizeIssue', () => {
  it('reports the line of a list that has too many entries @slow', () => {
    expect(yamlSizeIssue(list(YAML_ENTRIES_MAX), Infinity)).to.equal(undefined);
    expect(yamlSizeIssue(list(YAML_ENTRIES_MAX + 2), Infinity)).to.include({ line: 2 });
  });

  it('rejects many short lists only if they would exceed the memory limit', () => {
    const matrix = `- [${'1, '.repeat(50)}]\n`.repeat(50);
    expect(yamlSizeIssue(matrix, 2 ** 23)).to.equal(undefined);
    expectMentions(yamlSizeIssue(matrix, 2 ** 20)?.message ?? '', 1, '--max-old-space-size');
  });
});
