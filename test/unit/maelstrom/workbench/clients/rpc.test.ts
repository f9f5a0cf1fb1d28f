import { expect } from 'chai';
import { describe, it } from 'mocha';
import {
  anyField,
  integerField,
  listField,
  mapField,
  textField,
  tupleField,
} from '../../../../../pkg/maelstrom/workbench/clients/fields.ts';
import {
  validateReply,
  type RpcDefinition,
} from '../../../../../pkg/maelstrom/workbench/clients/rpc.ts';
import { expectMentions } from '../../../../support/facts.ts';

const poll: RpcDefinition = {
  type: 'poll',
  doc: '',
  request: {},
  reply: { msgs: mapField(listField(tupleField(integerField, anyField))), name: textField },
};

describe('validateReply', () => {
  const good = {
    type: 'poll_ok',
    in_reply_to: 1,
    name: 'x',
    msgs: {
      a: [
        [1, null],
        [2, 'm'],
      ],
      b: [],
    },
  };

  it('accepts a reply that has all required fields, with or without a msg_id', () => {
    expect(validateReply(poll, good)).to.equal(undefined);
    expect(validateReply(poll, { ...good, msg_id: 7 })).to.equal(undefined);
  });

  for (const [change, ...told] of [
    [{ type: 'poll' }, '"poll"', '"poll_ok"'],
    [
      { extra: 1 },
      'poll_ok',
      'extra',
      '{"type": "poll_ok", "msgs": {key: [[integer, any], ...], ...}, "name": string}',
    ],
    [{ name: 3 }, 'name', 'poll_ok', 3],
    [{ msgs: [] }, 'msgs', 'poll_ok', '[]'],
    [{ msgs: { log7: 1 } }, 'msgs', 'poll_ok', 'log7', 1],
    [{ msgs: { log7: [[1]] } }, 'msgs', 'poll_ok', 'log7', 0, 2, '[1]'],
    [
      {
        msgs: {
          log7: [
            [1, 2],
            ['3', 4],
          ],
        },
      },
      'msgs',
      'poll_ok',
      'log7',
      1,
      0,
      '"3"',
    ],
  ] as const) {
    it(`rejects a reply that contains ${JSON.stringify(change)}`, () => {
      expectMentions(validateReply(poll, { ...good, ...change }) ?? '', ...told);
    });
  }

  it('rejects a reply with a missing field and names the field', () => {
    const { name: _, ...rest } = good;
    const complaint = validateReply(poll, rest) ?? '';
    expectMentions(complaint, 'poll_ok');
    // The message names the missing field first, and then lists all the expected fields.
    expect(complaint.match(/\b(name|msgs)\b/g)).to.deep.equal(['name', 'msgs', 'name']);
  });
});
