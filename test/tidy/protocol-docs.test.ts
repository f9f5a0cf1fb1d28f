import { expect } from 'chai';
import { describe, it } from 'mocha';
import { membersOf, protocolsMarkdown } from '../docs/api.ts';
import { read } from '../support/repository.ts';

const sourceWith = (...lines: readonly string[]): string =>
  ['export interface Node<State> {', ...lines.map((line) => `  ${line}`), '}'].join('\n');

describe('the protocol reference', () => {
  it('is up to date (npm run docs)', () => {
    const page = read('docs/reference/protocols.md');
    expect(page).to.equal(protocolsMarkdown(page));
  });

  it('lists each interface member once, with the first paragraph of its doc comment', () => {
    const source = sourceWith(
      '/** The ID. */',
      'readonly self: string;',
      '/**',
      ' * Responds to',
      ' * a request.',
      ' *',
      ' * Details.',
      ' */',
      'answer(request: { readonly id: number }, value?: Map<A, B>): void;',
      'answer<T>(request: number, value?: T): void;',
    );
    expect(membersOf(source, 'Node')).to.deep.equal([
      { name: 'self', parameters: undefined, summary: 'The ID.' },
      { name: 'answer', parameters: ['request', 'value'], summary: 'Responds to a request.' },
    ]);
  });

  it("can't be generated if an interface member has no doc comment", () => {
    expect(() => membersOf(sourceWith('cancel(): void;'), 'Node')).to.throw('Node.cancel');
  });
});
