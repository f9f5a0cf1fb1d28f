import { expect } from 'chai';
import * as fc from 'fast-check';
import { describe, it } from 'mocha';
import {
  INCARNATION_MAX,
  SYNC_UPDATES_MAX,
  UPDATES_MAX,
  parseMembershipMessage,
  type MembershipMessage,
} from '../../../../pkg/algorithms/membership/message.ts';
import { idOf } from '../../../support/gossip/membership.ts';

const ME = { state: 'alive', incarnation: 7, info: { ip: '127.0.0.1', port: 80 } } as const;
const UPDATE = { ...ME, id: idOf(2), state: 'suspect', ageMs: 0, by: [idOf(1)] } as const;

const MESSAGES: readonly MembershipMessage[] = [
  { kind: 'ping', sequence: 1, checksum: 0xffffffff, me: ME, updates: [UPDATE] },
  { kind: 'ping-req', sequence: 1, target: idOf(3), me: ME, updates: [] },
  { kind: 'pong', sequence: 1, me: { ...ME, state: 'left' }, updates: [] },
  { kind: 'nack', sequence: 0, me: ME, updates: [] },
  { kind: 'news', me: ME, updates: [{ ...UPDATE, state: 'dead', ageMs: 1.5, by: [] }] },
  { kind: 'sync', me: ME, updates: Array.from({ length: SYNC_UPDATES_MAX }, () => UPDATE) },
  { kind: 'sync-reply', me: { ...ME, info: {} }, updates: [] },
];

const [ping] = MESSAGES;
const wide = Object.fromEntries(Array.from({ length: 65 }, (_, i) => [`k${i}`, i]));
let deep: unknown = 1;
for (let i = 0; i < 1000; i++) deep = { deep };

/** Malformed messages that an honest node never sends. */
const REFUSED: readonly (readonly [what: string, body: unknown])[] = [
  ['an undefined body', undefined],
  ['an array as its body', []],
  ['an unknown kind', { ...ping, kind: 'value' }],
  ['a non-numeric sequence number', { ...ping, sequence: '1' }],
  ['no checksum', { ...ping, checksum: undefined }],
  ['an invalid target ID', { ...MESSAGES[1], target: '../n3' }],
  ['a sender that claims to be dead', { ...ping, me: { ...ME, state: 'dead' } }],
  ['a fractional incarnation', { ...ping, me: { ...ME, incarnation: 0.5 } }],
  [
    'an incarnation above the maximum',
    { ...ping, me: { ...ME, incarnation: INCARNATION_MAX + 1 } },
  ],
  ['no info field', { ...ping, me: { ...ME, info: undefined } }],
  ['an array as its info field', { ...ping, me: { ...ME, info: [] } }],
  [
    'an oversized value in its info field',
    { ...ping, me: { ...ME, info: { text: 'x'.repeat(2100) } } },
  ],
  [
    'an oversized key in its info field',
    { ...ping, me: { ...ME, info: { ['x'.repeat(2100)]: 1 } } },
  ],
  ['too many values in its info field', { ...ping, me: { ...ME, info: wide } }],
  ['a deeply nested info field', { ...ping, me: { ...ME, info: { deep } } }],
  ['NaN in its info field', { ...ping, me: { ...ME, info: { now: NaN } } }],
  ['an unknown member state', { ...ping, updates: [{ ...UPDATE, state: 'ill' }] }],
  ['a negative age', { ...ping, updates: [{ ...UPDATE, ageMs: -1 }] }],
  ['an age of NaN', { ...ping, updates: [{ ...UPDATE, ageMs: NaN }] }],
  [
    'too many accusers',
    { ...ping, updates: [{ ...UPDATE, by: Array.from({ length: 17 }, () => idOf(1)) }] },
  ],
  ['too many updates', { ...ping, updates: Array.from({ length: UPDATES_MAX + 1 }, () => UPDATE) }],
];

describe('parseMembershipMessage', () => {
  for (const message of MESSAGES) {
    it(`accepts a "${message.kind}" message and strips unknown fields`, () => {
      expect(parseMembershipMessage({ ...message, more: 1 })).to.deep.equal(message);
    });
  }

  for (const [what, body] of REFUSED) {
    it(`rejects a message with ${what}`, () => {
      expect(parseMembershipMessage(body)).to.equal(undefined);
    });
  }

  it("doesn't throw on arbitrary input", async () => {
    const anything = fc.anything();
    const almost = fc.record({
      kind: fc.constantFrom(...MESSAGES.map(({ kind }) => kind)),
      sequence: anything,
      checksum: anything,
      target: anything,
      me: fc.oneof(fc.constant(ME), anything),
      updates: fc.oneof(fc.array(fc.oneof(fc.constant(UPDATE), anything)), anything),
    });
    await fc.assert(
      fc.property(fc.oneof(anything, almost), (body) => {
        parseMembershipMessage(body);
      }),
    );
  });
});
