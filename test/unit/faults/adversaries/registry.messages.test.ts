/** Tests Byzantine strategies that add or omit messages, or change fields other than the value. */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { float } from '../../../../pkg/algorithms/agreement/arithmetic.ts';
import { ids } from '../../../support/fakes.ts';
import {
  init,
  createByzantineStrategy,
  n,
  value,
  type Message,
} from '../../../support/agreement/liars.ts';

describe('a Byzantine node that adds or omits messages', () => {
  const stage = { arithmetic: float, values: [0, 1] };

  it('sends its true value only to nodes that started on its side (own-side)', () => {
    const sides = { low: ids('n1', 'n2', 'n8'), high: ids('n3', 'n9') };
    const swapped = { low: sides.high, high: sides.low };
    for (const given of [sides, swapped]) {
      const tongue = createByzantineStrategy('own-side', {
        arithmetic: float,
        values: [0, 0, 1],
        sides: given,
      });
      expect(tongue.send(n(3), value(0.25))).to.deep.equal([value(0.25)]);
      for (const other of [1, 2, 8]) {
        expect(tongue.send(n(other), value(0.25)), `n${other}`).to.deep.equal([]);
      }
    }
  });

  it('sends nothing at all (silent) or nothing after lastRound (silent-after)', () => {
    expect(createByzantineStrategy('silent', stage).send(n(1), value(0.25))).to.deep.equal([]);
    const tongue = createByzantineStrategy('silent-after', { ...stage, lastRound: 3 });
    expect(tongue.send(n(1), value(0.25, 3))).to.deep.equal([value(0.25, 3)]);
    expect(tongue.send(n(1), value(0.25, 4))).to.deep.equal([]);
  });

  it('holds messages until the receiver reaches a later round, then sends them once (late-burst)', () => {
    const tongue = createByzantineStrategy('late-burst', stage);
    for (const round of [0, 1, 2]) expect(tongue.send(n(1), value(round, round))).to.deep.equal([]);
    tongue.send(n(2), value(7));
    expect(tongue.receive?.(n(1), value(0, 0))).to.deep.equal([]);
    expect(tongue.receive?.(n(1), value(0, 2))).to.deep.equal([
      { to: n(1), body: value(0, 0) },
      { to: n(1), body: value(1, 1) },
    ]);
    expect(tongue.receive?.(n(1), value(0, 2))).to.deep.equal([]);
    expect(tongue.receive?.(n(2), value(0, 1))).to.deep.equal([{ to: n(2), body: value(7) }]);
  });

  it('sends the maximum and the minimum twice each (duplicate-stuffing)', () => {
    const said = createByzantineStrategy('duplicate-stuffing', stage).send(n(1), value(0.25, 2));
    expect(said).to.deep.equal([value(1, 2), value(1, 2), value(0, 2), value(0, 2)]);
  });

  it('sends values for the next eight rounds and for an unreachable round (future-flood)', () => {
    const said = createByzantineStrategy('future-flood', stage).send(n(1), value(0.25, 2));
    expect(said.map(({ round }) => round)).to.deep.equal([
      2,
      3,
      4,
      5,
      6,
      7,
      8,
      9,
      10,
      Number.MAX_SAFE_INTEGER,
    ]);
    expect(said[0]).to.deep.equal(value(0.25, 2));
    expect(said[1]).to.deep.equal(value(1e9, 3));
  });

  it('sends each peer one "halted" message and then goes silent (premature-halt)', () => {
    const tongue = createByzantineStrategy('premature-halt', stage);
    const halted = { kind: 'halted', round: 0, value: 1e9 };
    expect(tongue.send(n(1), value(0.25))).to.deep.equal([halted]);
    expect(tongue.send(n(1), value(0.25, 1))).to.deep.equal([]);
    expect(tongue.send(n(2), value(0.25))).to.deep.equal([halted]);
  });

  it('omits the value or replaces it with assorted invalid values (malformed)', () => {
    const tongue = createByzantineStrategy('malformed', stage);
    const said = Array.from({ length: 500 }, () => tongue.send(n(1), value(0.25))[0]!);
    const texts = new Set(said.map((body) => ('value' in body ? String(body.value) : 'missing')));
    expect(texts).to.include.members(['NaN', 'Infinity', '-Infinity', '1e+308', 'string', 'null']);
    expect(texts).to.include.members(['missing', 'true', '0,1', '[object Object]', '0', '-0']);
    expect(said.every(({ kind, round }) => kind === 'value' && round === 0)).to.equal(true);
  });
});

describe('a Byzantine node in reliable broadcast', () => {
  const stage = { arithmetic: float, values: [0, 1], model: 'async-witness' } as const;

  it('adds messages that impersonate honest nodes (forged-sender)', () => {
    const said = createByzantineStrategy('forged-sender', stage).send(n(1), init());
    const forged = [1, 2].map((index) => ({ ...init(), origin: n(index), value: 1e9 }));
    expect(said).to.deep.equal([init(), ...forged]);
  });

  it('equivocates in INIT and ECHO messages, but not in READY (broadcast-split)', () => {
    const tongue = createByzantineStrategy('broadcast-split', stage);
    const echo: Message = { kind: 'echo', origin: n(2), round: 0, value: 0.5 };
    const ready: Message = { ...echo, kind: 'ready' };
    expect(tongue.send(n(1), echo)).to.deep.equal([{ ...echo, value: 0 }]);
    expect(tongue.send(n(2), echo)).to.deep.equal([{ ...echo, value: 1 }]);
    expect(tongue.send(n(2), init())).to.deep.equal([{ ...init(), value: 1 }]);
    expect(tongue.send(n(2), ready)).to.deep.equal([ready]);
  });

  it('falsifies the IDs in its reports, and leaves other messages unchanged (witness-lies)', () => {
    const tongue = createByzantineStrategy('witness-lies', stage);
    const report: Message = { kind: 'report', round: 0, ids: ids('n1', 'n5') };
    const lies = new Set(
      Array.from({ length: 200 }, () => tongue.send(n(1), report))
        .flat()
        .map((body) => (body.kind === 'report' ? body.ids.toSorted().join() : '')),
    );
    expect([...lies].toSorted()).to.deep.equal(['n1,n2', 'n1,n2,n5', 'n1,n5', 'n2,n5']);
    expect(tongue.send(n(1), init())).to.deep.equal([init()]);
  });
});
