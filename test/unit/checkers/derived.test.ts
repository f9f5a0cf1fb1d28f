import { expect } from 'chai';
import { describe, it } from 'mocha';
import { oncePerHistory } from '../../../pkg/checkers/derived.ts';

const newHistory = () => ({ recorded: 0, derived: new Map() });

describe('oncePerHistory', () => {
  it("caches each function's value per history until a new record arrives", () => {
    let calls = 0;
    const [first, second] = [oncePerHistory(() => ++calls), oncePerHistory(() => -++calls)];
    const history = newHistory();
    expect([first(history), second(history), first(history)]).to.deep.equal([1, -2, 1]);
    expect(first(newHistory())).to.equal(3);
    history.recorded += 1;
    expect([first(history), first(history)]).to.deep.equal([4, 4]);
  });
});
