import { expect } from 'chai';
import { describe, it } from 'mocha';
import * as shape from '../../../pkg/wire/schema.ts';
import { expectMentions, type Mention } from '../../support/facts.ts';
import { captureLabError } from '../../support/values.ts';

describe('shape validation', () => {
  const refused: { name: string; parse: () => unknown; tells: Mention[] }[] = [
    {
      name: 'an array where an object is expected',
      parse: () => shape.asRecord([1, 2], 'body'),
      tells: ['body', 2],
    },
    {
      name: 'null where an object is expected',
      parse: () => shape.asRecord(null, 'body'),
      tells: ['body', 'null'],
    },
    {
      name: 'a number where a string is expected',
      parse: () => shape.asString(5, 'body.kind'),
      tells: ['body.kind', 4096, 5],
    },
    {
      name: 'a string that is too long',
      parse: () => shape.asString('x'.repeat(100), 'name', 10),
      tells: ['name', 10, 'x'.repeat(59)],
    },
    {
      name: 'a fraction where an integer is expected',
      parse: () => shape.asInteger(1.5, 'round', { max: 9 }),
      tells: ['round', 0, 9, 1.5],
    },
    {
      name: 'an out-of-range integer',
      parse: () => shape.asInteger(-1, 'round', { min: 0, max: 9 }),
      tells: ['round', 0, 9, -1],
    },
    {
      name: 'a string where a number is expected',
      parse: () => shape.asNumber('1', 'body.value'),
      tells: ['body.value', '"1"'],
    },
    {
      name: 'an array that is too long',
      parse: () => shape.asArray([1, 2, 3], 'ids', 2),
      tells: ['ids', 2, 3],
    },
    {
      name: "a value that isn't one of the allowed choices",
      parse: () => shape.asOneOf('pull', 'kind', ['ping', 'push']),
      tells: ['kind', 'ping', 'push', 'pull'],
    },
    {
      name: 'an invalid node ID',
      parse: () => shape.asNodeId('1n', 'body.from'),
      tells: ['body.from', '1n'],
    },
    {
      name: 'a number where a boolean is expected',
      parse: () => shape.asBoolean(1, 'dial'),
      tells: ['dial', 'true', 'false', 1],
    },
  ];
  for (const { name, parse, tells } of refused) {
    it(`rejects ${name}`, () => {
      const error = captureLabError(parse);
      expect(error.code).to.equal('ERR_BAD_SHAPE');
      expectMentions(error.message, ...tells);
    });
  }

  it('returns valid values unchanged', () => {
    const record = { a: 1 };
    expect(shape.asRecord(record, '')).to.equal(record);
    expect(shape.asString('x', '')).to.equal('x');
    expect(shape.asBoolean(false, '')).to.equal(false);
    expect(shape.asNumber(NaN, '')).to.satisfy(Number.isNaN);
    expect(shape.asInteger(-3, '', { min: -3 })).to.equal(-3);
    expect(shape.asArray([], '', 0)).to.deep.equal([]);
    expect(shape.asOneOf('b', '', ['a', 'b'])).to.equal('b');
    expect(shape.asNodeId('n1', '')).to.equal('n1');
  });
});
