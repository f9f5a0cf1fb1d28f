import { runInNewContext } from 'node:vm';
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { describeIssue, errorCode, errorText, suggestedFixFor } from '../../../pkg/core/errors.ts';
import { expectMentions } from '../../support/facts.ts';

/** Builds an error with a `code`, like a Node.js system error. */
function systemError(code: string, message = ''): Error {
  return Object.assign(new Error(message), { code });
}

describe('describeIssue', () => {
  for (const [message, value, expected] of [
    ['must be below 1', '5', 'loss must be below 1, but got 5.'],
    ['must be below 0.5. Use 0.05.', '5', 'loss must be below 0.5, but got 5. Use 0.05.'],
    ['must be a number.', '"$&"', 'loss must be a number, but got "$&".'],
    ['is missing. Add it.', undefined, 'loss is missing. Add it.'],
    ['This model has no loss.', '5', 'loss = 5: This model has no loss.'],
  ] as const) {
    it(`combines the setting, the message, and the value: ${expected}`, () => {
      expect(describeIssue({ path: 'loss', message, ...(value && { value }) })).to.equal(expected);
    });
  }
});

describe('errorCode', () => {
  it('reads the "code" property of an Error from any VM context, but not of a plain object', () => {
    const foreign: unknown = runInNewContext('Object.assign(new Error(), { code: "EEXIST" })');
    const codes = [systemError('EEXIST'), foreign, { code: 'EEXIST' }].map(errorCode);
    expect(codes).to.deep.equal(['EEXIST', 'EEXIST', 'ERR_UNKNOWN']);
  });
});

describe('errorText', () => {
  it('lists each distinct error in an AggregateError once', () => {
    const refused = ['connect ECONNREFUSED ::1:7', 'connect ECONNREFUSED 127.0.0.1:7'];
    const parts = [...refused, ...refused].map((text) => systemError('ECONNREFUSED', text));
    const text = errorText(new AggregateError(parts));
    expectMentions(text, ...refused);
    expect(text.split(refused[0] ?? '')).to.have.length(2);
  });

  const bare = Object.create(null) as unknown;
  const cases: readonly (readonly [what: string, thrown: unknown, told: RegExp])[] = [
    ["an error's message", new Error('no such host'), /^no such host$/],
    ['the code of an error without a message', systemError('ETIMEDOUT'), /^ETIMEDOUT$/],
    ['the name of an error without a message or a code', new RangeError(), /^RangeError$/],
    ['the name of an empty AggregateError', new AggregateError([]), /^AggregateError$/],
    [
      'the inner message of a nested AggregateError',
      new AggregateError([new AggregateError([new Error('deep')])]),
      /^deep$/,
    ],
    ['a thrown string unchanged', 'broken', /^broken$/],
    ['a placeholder for an empty string', '', /./],
    ["a placeholder for an object that can't be converted to a string", bare, /./],
  ];
  for (const [what, thrown, told] of cases) {
    it(`returns ${what}`, () => {
      expect(errorText(thrown)).to.match(told);
    });
  }
});

describe('suggestedFixFor', () => {
  it('suggests a fix for resource errors such as a full disk, but not for programming errors', () => {
    for (const code of ['ENOSPC', 'EDQUOT', 'EMFILE', 'EROFS']) {
      expect(suggestedFixFor(systemError(code)), code).to.match(/./);
    }
    expect(suggestedFixFor(new TypeError('x is undefined'))).to.equal(undefined);
  });
});
