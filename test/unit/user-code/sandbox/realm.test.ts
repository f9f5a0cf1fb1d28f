/**
 * Tests that promises created by user code can be told apart from Murmuration's own. This matters because an unhandled
 * rejection in user code must fail only that user's protocol.
 */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { Realm } from '../../../../pkg/user-code/sandbox/realm.ts';
import { isUserPromise } from '../../../../pkg/user-code/sandbox/rejections.ts';

const CODE = 'exports.default = Promise.resolve();';

describe('a realm for user code', () => {
  it('creates promises that isUserPromise() recognizes', () => {
    expect(isUserPromise(Realm.fresh(CODE).load())).to.equal(true);
  });

  it('still creates promises that isUserPromise() recognizes after the realm is evicted from the cache', () => {
    const realm = Realm.of(CODE);
    for (let i = 0; i < 20; i++) Realm.of(`${CODE} // ${i}`);
    expect(Realm.of(CODE)).to.not.equal(realm);
    expect(isUserPromise(realm.load())).to.equal(true);
  });

  it('creates instances of Promise subclasses that isUserPromise() recognizes', () => {
    const code = 'exports.default = (class extends Promise {}).resolve();';
    expect(isUserPromise(Realm.of(code).load())).to.equal(true);
  });

  it('logs values that JSON cannot represent', () => {
    const realm = Realm.of('const loop = { big: 1n }; loop.self = loop; console.log(loop, [2]);');
    const lines: string[] = [];
    realm.run({ now: 0, random: () => 0, log: (line) => lines.push(line) }, () => realm.load());
    expect(lines.join()).to.match(/1n.*Circular.* \[2\]$/);
  });

  it("doesn't treat Murmuration's own promises as user promises", () => {
    expect(isUserPromise(Promise.resolve())).to.equal(false);
  });
});
