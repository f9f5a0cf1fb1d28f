import { expect } from 'chai';
import { describe, it } from 'mocha';
import type { BigJson } from '../../../../pkg/maelstrom/json.ts';
import { Random } from '../../../../pkg/core/random.ts';
import type { Body } from '../../../../pkg/maelstrom/message.ts';
import { SERVICES, type WorkbenchService } from '../../../../pkg/maelstrom/workbench/services.ts';

function service(name: string, seed = 1): WorkbenchService {
  const found = SERVICES[name]?.(Random.fromSeed(seed));
  if (found === undefined) throw new RangeError(name);
  return found;
}

const read = (key: BigJson): Body => ({ type: 'read', key });
const write = (key: BigJson, value: BigJson): Body => ({ type: 'write', key, value });
const cas = (key: BigJson, from: BigJson, to: BigJson, more = {}): Body => ({
  type: 'cas',
  key,
  from,
  to,
  ...more,
});

/** Requests from a single client, each with its expected reply or error code. The replies don't depend on the seed. */
const TABLE: readonly (readonly [Body, BigJson])[] = [
  [read('x'), 20],
  [cas('x', 1, 2), 20],
  [write('x', 1), { type: 'write_ok' }],
  [read('x'), { type: 'read_ok', value: 1 }],
  [cas('x', 2, 3), 22],
  [cas('x', 1, { b: [1], a: null }), { type: 'cas_ok' }],
  // This `cas` succeeds because key order is ignored when objects are compared.
  [cas('x', { a: null, b: [1] }, 5), { type: 'cas_ok' }],
  [read('x'), { type: 'read_ok', value: 5 }],
  [write([1, 'k'], null), { type: 'write_ok' }],
  [read([1, 'k']), { type: 'read_ok', value: null }],
  [read('1'), 20],
  [write('1', 'text'), { type: 'write_ok' }],
  [read(1), 20],
  [{ type: 'append', key: 'x' }, 10],
];

/** Returns the error code of an error reply, or a copy of any other reply. */
function told(reply: Body): BigJson {
  return reply.type === 'error' ? (reply['code'] ?? null) : JSON.parse(JSON.stringify(reply));
}

for (const name of ['lin-kv', 'seq-kv']) {
  describe(name, () => {
    it('behaves like a plain map for a single client', () => {
      for (let seed = 0; seed < 50; seed++) {
        const kv = service(name, seed);
        // A client always sees its own writes, so the replies are the same for every seed.
        const answers = TABLE.map(([request]) => told(kv('n0', request)));
        expect(answers).to.deep.equal(TABLE.map(([, answer]) => answer));
      }
    });

    it('creates a missing key when a "cas" request sets create_if_not_exists', () => {
      const kv = service(name);
      const create = { create_if_not_exists: true };
      expect(told(kv('n0', cas('x', 0, 7, create)))).to.deep.equal({ type: 'cas_ok' });
      expect(told(kv('n0', read('x')))).to.deep.equal({ type: 'read_ok', value: 7 });
      expect(told(kv('n0', cas('x', 0, 8, create)))).to.equal(22);
    });
  });
}

/** Has one client write 0 to 99, and returns what a second client reads after each write. */
function readsOfAnother(name: string, seed: number): number[] {
  const kv = service(name, seed);
  const values: number[] = [];
  for (let i = 0; i < 100; i++) {
    kv('n0', write('x', i));
    const reply = kv('n1', read('x'));
    values.push(reply.type === 'error' ? -1 : Number(reply['value']));
  }
  return values;
}

describe('lin-kv', () => {
  it('makes each write immediately visible to other clients', () => {
    expect(readsOfAnother('lin-kv', 1)).to.deep.equal(Array.from({ length: 100 }, (_, i) => i));
  });
});

describe('seq-kv', () => {
  it('gives other clients monotonic reads that are at most 31 versions stale', () => {
    let latest = 0;
    for (let seed = 0; seed < 100; seed++) {
      const values = readsOfAnother('seq-kv', seed);
      for (const [i, value] of values.entries()) {
        expect(value).to.be.within(Math.max(i - 31, values[i - 1] ?? -1), i);
        latest = Math.max(latest, i - value);
      }
    }
    expect(latest).to.be.greaterThan(5);
  });

  it('rejects a "cas" request that matches only a stale value', () => {
    for (let seed = 0; seed < 50; seed++) {
      const kv = service('seq-kv', seed);
      kv('n0', write('x', 1));
      kv('n0', write('x', 2));
      // This `cas` would succeed on a stale state. It must still fail, because the service reruns any state-changing
      // request on the latest state.
      const reply = told(kv('n1', cas('x', 1, 9)));
      expect(reply).to.be.oneOf([20, 22]);
      expect(told(kv('n0', read('x')))).to.deep.equal({ type: 'read_ok', value: 2 });
    }
  });
});

describe('lww-kv', () => {
  it('can return stale reads but eventually converges on one value', () => {
    let stale = 0;
    for (let seed = 0; seed < 50; seed++) {
      const kv = service('lww-kv', seed);
      for (let i = 0; i < 20; i++) {
        kv('n0', write('x', i));
        const reply = kv('n0', read('x'));
        if (reply['value'] !== i) stale++;
      }
      // Replicas merge only while handling requests, so send unrelated reads to let them converge.
      for (let i = 0; i < 100; i++) kv('n1', read('y'));
      const first = kv('n0', read('x'));
      const rest = Array.from({ length: 20 }, () => kv('n0', read('x')));
      expect(rest).to.deep.equal(rest.map(() => first));
    }
    expect(stale).to.be.greaterThan(50);
  });

  it('ignores create_if_not_exists in a "cas" request', () => {
    const create = { create_if_not_exists: true };
    expect(told(service('lww-kv')('n0', cas('x', 0, 7, create)))).to.equal(20);
  });
});

describe('lin-tso', () => {
  it('issues increasing timestamps across clients', () => {
    const oracle = service('lin-tso');
    const asked = ['n0', 'n1', 'n0'].map((src) => oracle(src, { type: 'ts' }));
    expect(asked).to.deep.equal([0, 1, 2].map((ts) => ({ type: 'ts_ok', ts })));
    expect(told(oracle('n0', { type: 'read' }))).to.equal(10);
  });
});
