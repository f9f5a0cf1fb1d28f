import { expect } from 'chai';
import { describe, it } from 'mocha';
import { formatFields, formatInline } from '../../../../pkg/lab/play/inline-format.ts';

describe('formatInline', () => {
  it('shows an empty object at any depth', () => {
    expect(formatInline({})).to.equal('{}');
    expect(formatInline({ values: {}, votes: [{}] })).to.equal('(values: {}, votes: [{}])');
  });
});

describe('formatFields', () => {
  it('gives a message without fields no parentheses', () => {
    expect([formatFields({}), formatFields({ has: {} })]).to.deep.equal(['', '(has: {})']);
  });
});
