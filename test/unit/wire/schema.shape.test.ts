import { expect } from 'chai';
import { describe, it } from 'mocha';
import * as shape from '../../../pkg/wire/schema.ts';
import { expectTold, type Fact } from '../../support/facts.ts';
import { failure } from '../../support/values.ts';

describe('shape', () => {
  const refused: { name: string; parse: () => unknown; tells: Fact[] }[] = [
    {
      name: 'a list for an object',
      parse: () => shape.asRecord([1, 2], 'body'),
      tells: ['body', 2],
    },
    {
      name: 'null for an object',
      parse: () => shape.asRecord(null, 'body'),
      tells: ['body', 'null'],
    },
    {
      name: 'a number for a text',
      parse: () => shape.asString(5, 'body.kind'),
      tells: ['body.kind', 4096, 5],
    },
    {
      name: 'a text that is too long, and shortens it',
      parse: () => shape.asString('x'.repeat(100), 'name', 10),
      tells: ['name', 10, 'x'.repeat(59)],
    },
    {
      name: 'a fraction for a whole number',
      parse: () => shape.asInteger(1.5, 'round', { max: 9 }),
      tells: ['round', 0, 9, 1.5],
    },
    {
      name: 'a number beyond its range',
      parse: () => shape.asInteger(-1, 'round', { min: 0, max: 9 }),
      tells: ['round', 0, 9, -1],
    },
    {
      name: 'a text for a number',
      parse: () => shape.asNumber('1', 'body.value'),
      tells: ['body.value', '"1"'],
    },
    {
      name: 'a list that is too long',
      parse: () => shape.asArray([1, 2, 3], 'ids', 2),
      tells: ['ids', 2, 3],
    },
    {
      name: 'an unknown choice',
      parse: () => shape.asOneOf('pull', 'kind', ['ping', 'push']),
      tells: ['kind', 'ping', 'push', 'pull'],
    },
    {
      name: 'a bad id',
      parse: () => shape.asNodeId('1n', 'body.from'),
      tells: ['body.from', '1n'],
    },
    {
      name: 'a number for a truth value',
      parse: () => shape.asBoolean(1, 'dial'),
      tells: ['dial', 'true', 'false', 1],
    },
  ];
  for (const { name, parse, tells } of refused) {
    it(`refuses ${name}`, () => {
      const error = failure(parse);
      expect(error.code).to.equal('ERR_BAD_SHAPE');
      expectTold(error.message, ...tells);
    });
  }

  it('accepts what fits, as it is', () => {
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
