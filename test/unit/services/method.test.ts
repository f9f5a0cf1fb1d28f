/* oxlint-disable typescript/unbound-method, typescript/no-implied-eval, unicorn/no-thenable, unicorn/consistent-function-scoping -- functions of all kinds are what is tested here */
import { expect } from 'chai';
import { describe, it } from 'mocha';
import { splitCallback, replyOnce, runMethod } from '../../../pkg/services/method.ts';
import { isCallable, type Callable } from '../../../pkg/wire/values/callable.ts';
import { callUserFunction } from '../../../pkg/services/user-functions.ts';

class Service {
  readonly mark = 'class';
  none() {
    return this.mark;
  }
  one(_x: unknown) {
    return this.mark;
  }
  rest(..._x: unknown[]) {
    return this.mark;
  }
  ['computed name']() {
    return this.mark;
  }
  static fixed() {
    return 'static';
  }
  async later() {
    return this.mark;
  }
}

const object = {
  short() {
    return 'short';
  },
  'quoted name'() {
    return 'quoted';
  },
  [Symbol.iterator]() {
    return 'symbol';
  },
  $dollar_1() {
    return 'dollar';
  },
  größe() {
    return 'unicode';
  },
};

/** A function, and what it answers when it is called without arguments; undefined: nothing. */
const TABLE: readonly [string, unknown, unknown][] = [
  ['an arrow without parameters', () => 'arrow', 'arrow'],
  [
    'a function without parameters',
    function named() {
      return 'named';
    },
    'named',
  ],
  [
    'an anonymous function',
    function () {
      return 'anonymous';
    },
    'anonymous',
  ],
  [
    'comments for parameters',
    new Function('return function /* a */ (/* none */) { return "c"; }')(),
    'c',
  ],
  ['a method in the short form', object.short, 'short'],
  ['a method with a quoted name', object['quoted name'], 'quoted'],
  ['a method with a symbol for a name', object[Symbol.iterator], 'symbol'],
  ['a method with a dollar', object.$dollar_1, 'dollar'],
  ['a method with a name that is not ASCII', object.größe, 'unicode'],
  ['a method of a class', Service.prototype.none, 'class'],
  ['a method with a computed name', Service.prototype['computed name'], 'class'],
  ['a static method', Service.fixed, 'static'],
  ['an async arrow', async () => 'async', 'async'],
  ['an async function that takes a callback', async (_x: unknown) => 'async', 'async'],
  ['an async method', Service.prototype.later, 'class'],
  ['a thenable', (_x: unknown) => ({ then: (done: Callable) => done('then') }), 'then'],
  ['a parameter that is not used', (_x: unknown) => 'x', 'x'],
  ['a default', (_x = 1) => 'x', 'x'],
  ['a default that is a callback', (_x = () => undefined) => 'x', 'x'],
  ['a rest', (..._x: unknown[]) => 'x', 'x'],
  ['a pattern', ({ a }: { a?: 1 } = {}) => a ?? 'x', 'x'],
  ['a parameter without parentheses', new Function('return x => "x"')(), 'x'],
  ['an async default', new Function('return function f(a = 1) { return "x" }')(), 'x'],
  ['a method with a parameter', Service.prototype.one, 'class'],
  ['a method with a rest', Service.prototype.rest, 'class'],
  ['a rest whose body calls something()', new Function('return (...a) => String()')(), ''],
  ['a parameter, and nothing returned', (_x: unknown) => undefined, undefined],
  ['a callback that is kept', (done: unknown) => [].concat(done as never).length, undefined],
  ['a callback by default', (done = () => undefined) => typeof done, undefined],
  ['a callback in a template', new Function('return x => `//${false && x()}`')(), undefined],
  ['a callback among the rest', (...all: unknown[]) => typeof all.at(-1), undefined],
  ['a rest that is only counted', (...all: unknown[]) => all.length, 0],
  [
    'a callback among the arguments',
    new Function('return function () { return arguments.length }')(),
    1,
  ],
];

describe('a function that is called by the convention of callbacks', () => {
  const self = new Service();
  const answersOf = async (fn: unknown): Promise<unknown[]> => {
    const answers: unknown[] = [];
    if (!isCallable(fn)) throw new Error('no function');
    callUserFunction(fn, self, { args: [], reply: (error, value) => answers.push(error ?? value) });
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
    return answers;
  };

  for (const [name, fn, expected] of TABLE) {
    const what = expected === undefined ? 'waits for its callback' : 'is done when it returns';
    it(`${what}: ${name}`, async () => {
      expect(await answersOf(fn)).to.deep.equal(expected === undefined ? [] : [expected]);
    });
  }

  it('has answered when it returns a value and has no parameter for a callback', () => {
    const answers: unknown[] = [];
    const hear = (text: unknown) => text;
    const add = ({ a }: { a: number }, b: number) => a + b;
    const reply = (...answer: unknown[]) => answers.push(answer);
    callUserFunction(hear, undefined, { args: ['rain'], reply });
    callUserFunction(add as Callable, undefined, { args: [{ a: 1 }, 2], reply });
    expect(answers).to.deep.equal([
      [null, 'rain'],
      [null, 3],
    ]);
  });

  it('has no error when it calls back with something falsy in its place', () => {
    for (const nothing of [null, undefined, false, 0, '']) {
      const answers: unknown[] = [];
      const fn = (done: Callable) => done(nothing, 'fine');
      callUserFunction(fn as Callable, undefined, {
        args: [],
        reply: (...answer) => answers.push(answer),
      });
      expect(answers).to.deep.equal([[null, 'fine']]);
    }
  });

  it('gives an Error with what the object has that it throws', () => {
    const answers: unknown[] = [];
    const fn = () => {
      // oxlint-disable-next-line no-throw-literal, typescript/only-throw-error
      throw { status: 404, message: 'no such page' };
    };
    callUserFunction(fn, undefined, { args: [], reply: (error) => answers.push(error) });
    expect(answers[0]).to.be.an.instanceOf(Error);
    expect(answers[0]).to.include({ status: 404, message: 'no such page' });
  });

  it('is answered once: callback, then promise, then exception', async () => {
    const back = (done: Callable): unknown => done(null, 'first');
    expect(
      await answersOf((done: Callable) => (back(done), Promise.resolve('second'))),
    ).to.deep.equal(['first']);
    const throws = (done: Callable) => {
      back(done);
      throw new Error('second');
    };
    expect(await answersOf(throws)).to.deep.equal(['first']);
  });

  it('gives an Error for whatever it throws or rejects with', async () => {
    const thrown: readonly unknown[] = ['text', undefined, null, { a: 1 }];
    for (const what of thrown) {
      const [sync] = await answersOf((_x: unknown) => {
        // oxlint-disable-next-line no-throw-literal, typescript/only-throw-error
        throw what;
      });
      // oxlint-disable-next-line typescript/prefer-promise-reject-errors
      const [later] = await answersOf((_x: unknown) => Promise.reject(what));
      for (const error of [sync, later]) expect(error).to.be.an.instanceOf(Error);
    }
  });
});

describe('callbacks', () => {
  it('are the last argument, if it is a function', () => {
    const method = Object.assign(() => undefined, { fixedArguments: 0 });
    const done = (): void => undefined;
    expect(splitCallback(method, ['a', done])).to.deep.equal([['a'], done]);
    expect(splitCallback(method, ['a'])).to.deep.equal([['a'], undefined]);
    expect(splitCallback(method, [])).to.deep.equal([[], undefined]);
    expect(splitCallback(method, [done, 'a'])).to.deep.equal([[done, 'a'], undefined]);
  });

  it('are not taken from the arguments that a method needs', () => {
    const method = Object.assign(() => undefined, { fixedArguments: 2 });
    const [fn, done] = [(): number => 1, (): number => 2];
    expect(splitCallback(method, [5, fn])).to.deep.equal([[5, fn], undefined]);
    expect(splitCallback(method, [5, fn, done])).to.deep.equal([[5, fn], done]);
  });

  it('are called once', () => {
    const answers: unknown[] = [];
    const reply = replyOnce((...answer) => answers.push(answer));
    reply(null, 1);
    reply(new Error('late'));
    expect(answers).to.deep.equal([[null, 1]]);
  });

  it('get what a method throws', () => {
    const answers: unknown[] = [];
    const method = (): void => {
      throw new RangeError('bad');
    };
    runMethod(method, [], (error) => answers.push(error));
    expect(answers).to.have.length(1);
    expect(answers[0]).to.be.an.instanceOf(RangeError);
  });
});
