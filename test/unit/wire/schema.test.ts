import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import {
  anything,
  tryParse,
  integer,
  list,
  messages,
  object,
  oneOf,
  optional,
  pair,
  string,
  that,
  type TypeOf,
} from '../../../pkg/wire/schema.ts';
import { expectThrowsLabError } from '../../support/experiments/refusal.ts';

const message = messages({
  put: {
    key: string(3),
    entries: list(pair(oneOf('a', 'b'), integer({ min: 1, max: 9 })), 2),
    options: optional(object({ force: that((value) => value === true, 'true') })),
    data: anything,
  },
  stop: {},
});
type Message = TypeOf<typeof message>;

const PUT: Message = {
  kind: 'put',
  key: 'abc',
  entries: [
    ['a', 1],
    ['b', 9],
  ],
  data: null,
};

describe('a schema', () => {
  it('accepts values at the limits, with or without optional fields', () => {
    const valid: readonly Message[] = [PUT, { ...PUT, options: { force: true } }, { kind: 'stop' }];
    for (const given of valid) expect(message(given, 'm')).to.deep.equal(given);
  });

  it('drops unknown fields and returns the rest in schema order', () => {
    const parsed = message({ data: 0, more: 1, entries: [], key: '', kind: 'put' }, 'm');
    expect(Object.keys(parsed)).to.deep.equal(['kind', 'key', 'entries', 'data']);
  });

  const table: readonly (readonly [name: string, change: object, path: string])[] = [
    ['an unknown message kind', { kind: 'get' }, 'kind'],
    [
      'the inherited property name "constructor" as a message kind',
      { kind: 'constructor' },
      'kind',
    ],
    ['a missing field', { key: undefined }, 'key'],
    ['a string that is too long', { key: 'abcd' }, 'key'],
    ['a list that is too long', { entries: [0, 0, 0] }, 'entries'],
    ['a pair with one element', { entries: [['a']] }, 'entries[0]'],
    ['a pair with three elements', { entries: [['a', 1, 1]] }, 'entries[0]'],
    ["a value that isn't one of the allowed choices", { entries: [['c', 1]] }, 'entries[0][0]'],
    ['a number below the minimum', { entries: [['a', 0]] }, 'entries[0][1]'],
    ['a number above the maximum', { entries: [['a', 10]] }, 'entries[0][1]'],
    ['null for an optional field', { options: null }, 'options'],
    ['a list in place of an object', { options: [] }, 'options'],
    ['a value that fails a custom predicate', { options: { force: 1 } }, 'options.force'],
  ];
  for (const [name, change, path] of table) {
    it(`rejects ${name} and reports its path`, () => {
      const paths = ['m', ''].map((root) => {
        const error = expectThrowsLabError(
          () => message({ ...PUT, ...change }, root),
          'ERR_BAD_SHAPE',
        );
        return error.message.split(':')[0];
      });
      expect(paths).to.deep.equal([`m.${path}`, path]);
    });
  }
});

describe('tryParse', () => {
  it('returns the parsed value for valid data and undefined for malformed data', async () => {
    const parse = tryParse(message);
    expect(parse(PUT)).to.deep.equal(PUT);
    await fc.assert(fc.property(fc.anything(), (value) => parse(value) === undefined));
  });

  it("rethrows errors that aren't validation errors", () => {
    const parse = tryParse(() => {
      throw new TypeError('a bug');
    });
    expect(() => parse(PUT)).to.throw(TypeError);
  });
});
